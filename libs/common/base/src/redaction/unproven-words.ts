/**
 * Masks each word of a text for which there is no evidence that it is not data. A word is proven by the source of the
 * statement that wrote it, or as part of a technical phrase. How often a text repeats proves nothing, because people
 * retry what fails.
 */
import { type Evidence, findClosingLiteral, findOpeningLiteral, listWordsOf, splitWords } from './evidence.js';
import { splitPunctuation } from './harmless-words.js';
import { isListedWord, isNameInCode, isTechnicalPhrase, isTechnicalTerm } from './technical-words.js';

/**
 * - `proven`: it stays wherever it stands.
 * - `term`: it stays, and makes its phrase technical.
 * - `in-phrase`: it stays only in a technical phrase.
 * - `unproven`: it is masked, and ends the phrase.
 */
type Standing = 'proven' | 'term' | 'in-phrase' | 'unproven';

interface Token {
  readonly before: string;
  readonly core: string;
  readonly after: string;
}

const MASK = '…';
/** Redaction itself puts these into a text. */
const PLACEHOLDER = /^(?:SQL|values|PATH\d+)$/;
const ADDRESS = /^(?:([a-z][a-z\d+]*:\/\/)(?:…@)?([^/]+)(?:\/…)?|(?:…@)?(\S+:\d{1,5}))$/;
const AMOUNT = /^(?:\d{1,9}(?:\.\d{1,3})?(?:ms|s|[kKMG]i?B)|v?\d{1,3}\.\d{1,3}\.\d{1,3})$/;
const UNIT = /^(?:ms|milliseconds|seconds|bytes)$/;
const STATUS = /^[1-5]\d\d$/;
const BEFORE_STATUS = /^(?:status|code|http|answered|responded|returned|with)$/i;
/** The word after one of these names a part of a schema or of a program. */
const BEFORE_NAME =
  /^(?:column|relation|table|constraint|sequence|collection|index|database|function|procedure|topic|role)$/i;
/** SQLite names a column without quotation marks. */
const BEFORE_COLUMN = /^(?:such column|constraint failed|column named)$/;
const BEFORE_HOST_OR_PORT = /^(?:ENOTFOUND|EAI_AGAIN|port)$/;
/** After these, V8 and Python quote a property. A computed one is data. */
const BEFORE_PROPERTY = /^(?:reading|setting|property|attribute)$/;
const BEFORE_MODULE = /^(?:module|package)$/;
const IDENTIFIER = /[a-z\d][A-Z]|\w[._(]\w/;
const NO_TOKEN: Token = { before: '', core: '', after: '' };

/** `line` has been redacted by the shape of its words, and has single spaces between them. */
export function maskUnprovenWords(line: string, evidence: Evidence): string {
  const tokens = line.split(' ').map(splitPunctuation);
  const judge = new WordJudge(tokens, evidence, listSourceWords(line, evidence));
  const standings = tokens.map((_, at) => judge.findStanding(at));
  const isTechnical = markTechnicalPhrases(standings, evidence);
  const words = tokens.map(({ before, core, after }, at) => {
    const isKept = standings[at] === 'in-phrase' ? isTechnical[at] : standings[at] !== 'unproven';
    return before + (isKept ? core : MASK) + after;
  });
  // One mask stands for any number of words, so that the texts about different customers are the same.
  return words.join(' ').replaceAll(/…(?:,? …(?![@\p{L}]))+/gu, MASK);
}

/** A text that its statement does not spell out may come from a constant in the files around that statement. */
function listSourceWords(line: string, { statements, files }: Evidence): Set<string> {
  const ofStatements = listWordsOf(statements);
  const words = splitWords(line);
  const unexplained = words.filter((word) => !ofStatements.has(word));
  if (unexplained.length === 0) return ofStatements;
  const isMostlyUnexplained = words.length - unexplained.length < 2;
  const opening = findOpeningLiteral(line, files());
  const literal = opening ?? (isMostlyUnexplained ? findClosingLiteral(line, files()) : undefined);
  return literal === undefined ? ofStatements : listWordsOf([...statements, literal]);
}

/** Returns for each token whether its phrase is technical. All that a server says is. */
function markTechnicalPhrases(standings: readonly Standing[], { isOfServer = false }: Evidence): boolean[] {
  return standings.map((_, at) => {
    const end = standings.indexOf('unproven', at);
    const phrase = standings.slice(standings.lastIndexOf('unproven', at) + 1, end < 0 ? undefined : end);
    return isOfServer || phrase.includes('term');
  });
}

class WordJudge {
  constructor(
    private readonly tokens: readonly Token[],
    private readonly evidence: Evidence,
    private readonly sourceWords: ReadonlySet<string>,
  ) {}

  findStanding(at: number): Standing {
    const [previous, token, next] = [this.tokenAt(at - 1), this.tokenAt(at), this.tokenAt(at + 1)];
    const words = splitWords(token.core).filter((word) => !PLACEHOLDER.test(word));
    // The application's own "failed" does not make the value behind it technical, so a proven word is no term.
    if (words.every((word) => this.sourceWords.has(word))) return 'proven';
    if (isMeasurement(previous, token, next)) return 'proven';
    const address = ADDRESS.exec(token.core);
    if (address !== null) return this.isInSettings(address[2] ?? address[3] ?? '') ? 'proven' : 'in-phrase';
    if (this.isNameInFiles(previous, token)) return 'proven';
    if (words.every((word) => this.sourceWords.has(word) || isListedWord(word) || isShortNumber(word))) {
      const isPaired = isTechnicalPhrase(previous.core, token.core) || isTechnicalPhrase(token.core, next.core);
      return isPaired || words.some(isTechnicalTerm) ? 'term' : 'in-phrase';
    }
    return this.isNamed(at) || isNameInCode(token.core) ? 'in-phrase' : 'unproven';
  }

  private tokenAt(at: number): Token {
    return this.tokens[at] ?? NO_TOKEN;
  }

  private isInSettings(host: string): boolean {
    return this.evidence.settings().some((value) => value.includes(host));
  }

  /** True for a property, a module, or a name such as `order.total`, that the program's files use. */
  private isNameInFiles(previous: Token, { core }: Token): boolean {
    const isProperty = BEFORE_PROPERTY.test(previous.core);
    if (!isProperty && !BEFORE_MODULE.test(previous.core) && !IDENTIFIER.test(core)) return false;
    return this.evidence.files().some((file) => file.includes(isProperty ? `.${core}` : core));
  }

  /** True if the word before it says what it names. Outside a server's message, a plain word needs quotation marks. */
  private isNamed(at: number): boolean {
    const [previous, { before, core }] = [this.tokenAt(at - 1), this.tokenAt(at)];
    if (BEFORE_HOST_OR_PORT.test(previous.core)) return true;
    const isQuoted = /["'`]/.test(before);
    // Without a place, as for an error in a GraphQL answer, the property or module is all that points to the bug.
    if (BEFORE_PROPERTY.test(previous.core) || BEFORE_MODULE.test(previous.core))
      return isQuoted && this.evidence.hasPlace !== true;
    const lead = `${this.tokenAt(at - 2).core} ${previous.core}`;
    if (BEFORE_COLUMN.test(lead) || (lead === 'for key' && isQuoted)) return true;
    return BEFORE_NAME.test(previous.core) && (isQuoted || IDENTIFIER.test(core) || this.evidence.isOfServer === true);
  }
}

/** A longer number may be a PIN, a postal code or the id of a record. */
const isShortNumber = (word: string): boolean => /^\d{1,3}$/.test(word);

/** True for a duration, a size, a version or an HTTP status. */
function isMeasurement(previous: Token, { core }: Token, next: Token): boolean {
  const hasUnit = /^\d+$/.test(core) && UNIT.test(next.core);
  return hasUnit || AMOUNT.test(core) || (STATUS.test(core) && BEFORE_STATUS.test(previous.core));
}
