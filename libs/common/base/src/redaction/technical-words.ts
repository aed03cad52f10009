/**
 * The words with which runtimes, libraries and servers describe a failure. The source of their messages cannot be read,
 * so this fixed list stands in for it. It must hold nothing that describes a person, a place or a purchase.
 */

/** One of these shows that a phrase is technical. */
const TERMS = `
  abandoned abort aborted aborting acl acquire acquiring addrinfo administrator algorithm allocate allocation altnames
  amqp argument arguments array assertion assignment async attribute auth authenticate authenticated authentication
  authorization authorized backend bigint boolean breaker broker brokers buffer busygroup bytes callable callback
  canceled canceling cancelled cannot cert certificate certificates checksum chmod chown cipher circuit circular
  cluster clusterdown commit compression concurrent config configuration configure configured connect connected
  connecting connection connections constructor coordinator copyfile corrupt corrupted cpu credentials crossslot
  cursor database dataset datasource deadline deadlock declared decode decrypt decryption defined denied dependencies
  dependency deprecated dereference descriptor deserialize destroyed destructure dial directory disabled disconnect
  disconnected disk dns dup duplicate econnaborted encode encoding encryption endpoint enum eof err errno error errors
  evalsha exceed exceeded exceeds exception execabort exhausted exist exists expired fail failed failing fails failure
  failures fatal fetch forbidden fsync function gateway getaddrinfo goroutine graphql grpc handler handshake heap
  heartbeat hostname http https hung illegal incompatible incorrect initialization initialize initialized instantiate
  insufficient integer interrupted invalid invocation invoke io ip issuer iterable json jsonb jwt kafka listener
  listeners localhost login logon lookup lstat malformed masterdown maxmemory memory metadata migration migrations
  misconf misconfigured mismatch missing mkdir mkdtemp mongo mongodb mysql nan nextval nil noauth nogroup nonetype
  noperm noreplicas noscript null numeric offline offset oom opendir openssl operand operation operations overflow
  overloaded panic parameter parameters parse parser parsing partition partitions payload permission permissions
  permitted pointer postgres postgresql precondition prisma privilege privileges protocol proxy queries query querying
  queue quota rabbitmq rdb readlink readonly realpath rebalance rebalancing reconnect reconnecting recursion
  redirections redis referenced refused regex regexp rejected replica replicas replication reset resolve resolved
  retries retry retrying revoked rmdir rollback routines rpc runtime sasl scandir scheme scram segmentation
  serialization serialize server servers shutdown shutting signature smtp socket spawn sql sqlite ssl sslv3 stack
  subscribers subscriptable superuser syntax syscall tcp terminated terminating throttled throttling timed timeout
  timeouts timestamp tls tlsv1 token traceback transaction transactions truncated tryagain tuple udp unable
  unauthenticated unauthorized unavailable uncaught undefined unexpected unexpectedly unhandled unimplemented unknown
  unlink unprocessable unreachable unrecognized unresolved unsupported unterminated upstream uri url utf8 uuid
  validate validation varchar variable verification verify violated violates violation writable writeable wrongpass
  wrongtype`;

/** Everyday words, which count only in a phrase that has one of the terms. */
const COMMON = `
  a about above accept accepted accepting access accessed accessing account acquired across action active actual add
  added address addresses after again against alert all allow allowed already also always ambiguous an and another
  answer answered any api application applied are aren't arg args as assign assigned at attempt attempted attempting
  attempts available await bad based be because been before begin beginning being below between bind binding bit block
  blocked blocks body both bound bounds broken bucket busy but by byte ca cache call called calling calls can can't
  capacity cast cause caused chain change changed channel character characters check checks class clause cleared
  client clients close closed closing code collection column columns command commands complete completed condition
  conflict conflicting conflicts constant constraint consumer contain contains content context controller conversion
  convert converted converting copy correct could couldn't count create created creating current currently data date
  default delete deleted deleting depth destination detail details detected device dict did didn't different divide
  division do document does doesn't don't double down driver drop dropped due during each either element email embedded empty
  enable enabled encountered end ended engine enough ensure entity entries entry environment equal establish
  established establishing even event exchange execute executed executing execution exit exited expect expected
  expecting expire export expression external extra false fault few field fields file files find finished first flag
  float for forced foreign format formatted found from full func further geo get getting given go gone got greater
  greeting group guard had handle hang has have header headers held holding host hosts how id identifier idle if
  ignored implemented import imported in include included index indexes input insert inside installed instance instead
  int interface internal interval into is isn't it item its java job js keep key keys killed kind knex know known
  large larger last later leader least left length less level like limit limits line list listen listening load loaded
  loading local locally lock locked locking locks log long longer loop lost low made main make many map match matched
  matches matching max maximum member message messages method milliseconds minimum minutes mode modify module monitor
  more moved ms multiple must name named names near need needed needs negative nest network never new next no node
  nodes non none not npm number object obtain occur occurred of off on one only open opened opening operator option
  options or order other out output outside over owner package packet packets pair parent part partial pass passed
  password path pattern peer pending per perform performed persist pg pipe please pool port position possible prepared
  present previous primary probably problem procedure process processed processing producer progress properties
  property provide provided provider publish publishers python quoted range rate reach reached read reading ready reason
  receive received receiving record records recovery redirects refer reference regular relation release released
  remaining remote remove rename reply repository represent request requested requests require required requires reserved
  resource resources respond responded responding response restart restarting result results return returned role
  rolled root route row rows rule run running same save saved saving schema scope script second seconds secret secure
  security select selection self send sending sent sequence service session set setting settings should side signal
  signed size slice slot slots slow small snapshots so some sorry source space specified start started starting
  startup state statement status still stop stopped storage store str stream string structure success successful such
  supplied support supported sure sync system table tables target task template temporarily temporary text than that
  the then there these they this thread through time times to too topic topics transacting transport tried trigger
  true trusted try trying type types under unique until up update updating upgrade upload usage use used user username
  using valid value values varying version via view views vs wait waiting want warning was wasn't were when where whether
  which while whitespace with within without won't worker would write writes writing written wrong yet you your zero zone`;

/** The error codes of the system, and those of libraries that look like them. A shape cannot tell them from a name in capitals. */
const SYSTEM_CODES = `
  E2BIG EACCES EADDRINUSE EADDRNOTAVAIL EAGAIN EAI_AGAIN EALREADY EAUTH EBADF EBUSY ECANCELED ECONNABORTED ECONNECTION
  ECONNREFUSED ECONNRESET EDNS EDQUOT EENVELOPE EEXIST EFAULT EFBIG EHOSTDOWN EHOSTUNREACH EINTR EINVAL EIO EISDIR
  ELOGIN ELOOP EMESSAGE EMFILE EMSGSIZE ENAMETOOLONG ENETDOWN ENETUNREACH ENFILE ENOBUFS ENODATA ENODEV ENOENT ENOMEM
  ENOSPC ENOSYS ENOTCONN ENOTDIR ENOTEMPTY ENOTFOUND ENOTSUP ENXIO EOPENBREAKER EPERM EPIPE EPROTO EPROTOCOL ERANGE
  EREFUSED EREQUEST EROFS ESERVFAIL ESOCKET ESOCKETTIMEDOUT ESRCH ESTALE ESTREAM ETIMEDOUT ETIMEOUT ETLS ETXTBSY EXDEV
  SIGABRT SIGBUS SIGILL SIGINT SIGKILL SIGSEGV SIGTERM`;

/** Everyday words that are technical side by side. */
const PHRASES: ReadonlySet<string> = new Set([
  'bad request',
  'be found',
  'broken pipe',
  'by zero',
  'hang up',
  'in json',
  'is required',
  'maximum value',
  'never received',
  'no such',
  'not allowed',
  'not found',
  'not implemented',
  'not set',
  'not supported',
  'of range',
  'side closed',
  'status code',
  'too large',
  'too long',
  'too many',
  'valid json',
]);

/** The class of an error, the codes of Node and of databases, and the name of an environment variable. */
const CODE = /^(?:[A-Z][A-Za-z\d]*(?:Error|Exception)|[A-Z][A-Z\d]*(?:_[A-Z\d]+)+|[EP]\d{4,5}|TS\d{4})$/;

const wordsIn = (list: string): ReadonlySet<string> => new Set(list.trim().toLowerCase().split(/\s+/));

/** The sets are built at the first error, so that a process without errors does not pay for them. */
let lists: { readonly terms: ReadonlySet<string>; readonly common: ReadonlySet<string> } | undefined;
const getLists = () => (lists ??= { terms: wordsIn(TERMS + SYSTEM_CODES), common: wordsIn(COMMON) });

export const isTechnicalTerm = (word: string): boolean => CODE.test(word) || getLists().terms.has(word.toLowerCase());

export const isTechnicalPhrase = (first: string, second: string): boolean =>
  PHRASES.has(`${first} ${second}`.toLowerCase());

/** True for a term, and for an everyday word that technical messages use. */
export const isListedWord = (word: string): boolean =>
  isTechnicalTerm(word.replace(/'s$/, '')) || getLists().common.has(word.toLowerCase().replace('’', "'"));

/** True for a name in camel case that ends in a listed word, such as `OrdersService` or `enableOfflineQueue`. */
export function isNameInCode(word: string): boolean {
  const lastHump = /(?<=[a-z\d])(?:[A-Z][a-z]+|[A-Z]{2,})$/.exec(word)?.[0];
  return lastHump !== undefined && isListedWord(lastHump);
}
