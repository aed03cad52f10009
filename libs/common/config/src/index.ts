export { didYouMean } from './did-you-mean.js';
export {
  type AccessMode,
  accessModeOf,
  type AccessModeSettings,
  readAccessMode,
  writeAccessMode,
} from './access-mode.js';
export { closeEmptyFolder, makePrivateFolder } from './private-folder.js';
export { tokenSource } from './access-section.js';
export { clusterSecrets, type ClusterSecretsOptions } from './cluster-secrets.js';
export { coordinatorAddresses, coordinatorSource, type Lookup } from '@muster/net';
export { coordinatorTls } from './coordinator-tls.js';
export { hasOwnSections } from './own-sections.js';
export { ConfigError } from './config-error.js';
export { type ConfigSource, loadConfig } from './load-config.js';
export { describeConfig, type SettingDescription } from './describe-config.js';
export { gossipKeys, type GossipSettings, isGossipOn } from './gossip-section.js';
export { type ConfigSchema, type LeafKind, type SettingMeta } from './leaf.js';
export { KNOWN_SECTIONS } from './known-names.js';
export {
  TlsFiles,
  type TlsFileNames,
  tlsFilesOf,
  type TlsListener,
  type TlsState,
  type TlsTexts,
  type Validity,
} from './tls-files.js';
export { type TlsSettings } from './tls-section.js';
export { type ListedLine, listedLines } from './listed-lines.js';
export { passFor, passOfDigest, type PassRole } from './pass.js';
export { variableOf } from './placeholders.js';
export { type ReadDocument, readDocument } from './read-document.js';
export { urlText } from './url-text.js';
export { WatchedText, type WatchedTextOptions } from './watched-text.js';
export { withoutSecrets, withoutSecretsInProse } from './without-secrets.js';
export { httpSection, LOG_SETTING_LEVELS, sections } from './sections.js';
export { savedText } from '@muster/base';
