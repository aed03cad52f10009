/** Reads the stack of an exception, as Python, Java and Go print it. */

/** One exception of a chain. */
export interface Raised {
  readonly type: string;
  readonly message: string;
}

export interface Stack {
  /** The exceptions that have caused this one, the outermost first. */
  readonly causes: readonly Raised[];
  /** The innermost frame of the application: `rate_of (tax.py:41)`. */
  readonly at: string | undefined;
  /** The source code that the stack shows of the innermost frame, and of the application's. Only Python prints any. */
  readonly statements: readonly string[];
  /** True if a statement of the application itself has raised the exception. Only Python shows that. */
  readonly isRaisedByApplication: boolean;
}

interface Frame {
  readonly place: string;
  readonly isOfApplication: boolean;
  readonly statement?: string | undefined;
}

const CAUSES_MAX = 6;
const PLACE_LENGTH_MAX = 128;
const STATEMENT_LENGTH_MAX = 400;

const PYTHON_FRAME = /^ {2}File "([^"\n]{1,400})", line (\d{1,7}), in ([\w<>.]{1,80})(?:\n {4}(\S.*))?/gm;
const PYTHON_LIBRARY = /(?:site|dist)-packages|[/\\]lib[/\\]python|^</i;
const PYTHON_RAISED = /^([A-Za-z_][\w.]{0,200})(?:: (.*))?$/m;
const PYTHON_DIRECT_CAUSE = '\nThe above exception was the direct cause of the following exception:\n';
const PYTHON_CONTEXT = '\nDuring handling of the above exception, another exception occurred:\n';
/** An exception group indents its members, and puts a bar before each of their lines. */
const PYTHON_GROUP_MARGIN = /^ {2,12}\| /gm;

const JAVA_FRAME = /^\tat (?:[\w.@-]{0,80}\/{1,2})?([\w$.]{1,300})\.([\w$<>]{1,80})\((\w{1,80}\.\w{1,8}:\d{1,7})\)/gm;
const JAVA_LIBRARY =
  /^(?:javax?|jakarta|jdk|sun|kotlinx?|scala|reactor|okhttp3|okio|feign|redis|com\.(?:sun|zaxxer|mysql|mongodb|rabbitmq|google|fasterxml)|tools\.jackson|org\.(?:springframework|apache|hibernate|postgresql|mariadb|eclipse|jboss|jooq|aspectj|glassfish)|io\.(?:opentelemetry|netty|grpc|micrometer|lettuce|undertow|vertx|quarkus|micronaut)|software\.amazon)\./;
/** A line of a message may look like a cause, so only the usual names of exceptions count. */
const JAVA_CAUSE = /^Caused by: ([\w$.]{1,200}(?:Exception|Error))(?:: (.*))?$/gm;

const GO_FRAME = /^(?:[\w.~-]+\/){0,10}([\w.*()]{1,80})\(.*\)\n\t(\S{1,400}\.go):(\d{1,7})/gm;
const GO_LIBRARY = /@v\d|\/vendor\/|(?:^|\/src\/)(?:runtime|net|database|reflect|sync)\//;

const nameFile = (path: string): string => path.replace(/^.*[/\\]/, '');

/** `text` may contain only the first line of the outermost exception's message, because further lines may look like a frame. */
export function readStack(text: string): Stack {
  const isPython = text.includes('Traceback (most recent call last):');
  const { causes, frames } = isPython ? readPython(text) : text.includes('\tat ') ? readJava(text) : readGo(text);
  const own = frames.find(({ isOfApplication }) => isOfApplication);
  return {
    causes: causes.slice(-CAUSES_MAX),
    at: own?.place.slice(-PLACE_LENGTH_MAX),
    statements: [frames[0], own].flatMap((frame) => frame?.statement?.slice(0, STATEMENT_LENGTH_MAX) ?? []),
    isRaisedByApplication: own === frames[0] && own?.statement?.startsWith('raise ') === true,
  };
}

/** The frames are listed from the innermost to the outermost. */
type Parsed = { readonly causes: Raised[]; readonly frames: Frame[] };

/** An exception that was merely being handled is left out, because it need not have caused the next one. */
function readPython(text: string): Parsed {
  const chain = text.replaceAll(PYTHON_GROUP_MARGIN, '').split(PYTHON_CONTEXT).at(-1) ?? '';
  const innermostFirst = chain.split(PYTHON_DIRECT_CAUSE);
  const causes = innermostFirst.slice(0, -1).flatMap((part) => {
    const [, type, message = ''] = PYTHON_RAISED.exec(part) ?? [];
    return type === undefined ? [] : { type, message };
  });
  // The frames end where the exception is named, because the lines of its message may look like frames.
  const tracebacks = innermostFirst.map((part) => part.slice(0, PYTHON_RAISED.exec(part)?.index));
  const frames = tracebacks.flatMap((part) =>
    Array.from(part.matchAll(PYTHON_FRAME), ([, path = '', line, name, statement]) => ({
      place: `${name} (${nameFile(path)}:${line})`,
      isOfApplication: !PYTHON_LIBRARY.test(path),
      statement,
    })).toReversed(),
  );
  return { causes: causes.toReversed(), frames };
}

function readJava(text: string): Parsed {
  const causes = Array.from(text.matchAll(JAVA_CAUSE), ([, type = '', message = '']) => ({ type, message }));
  const innermostFirst = text.split('\nCaused by: ').toReversed();
  const frames = innermostFirst.flatMap((part) =>
    Array.from(part.matchAll(JAVA_FRAME), ([, type = '', method, line]) => ({
      place: `${type.slice(type.lastIndexOf('.') + 1)}.${method} (${line})`,
      isOfApplication: !JAVA_LIBRARY.test(type),
    })),
  );
  return { causes, frames };
}

function readGo(text: string): Parsed {
  const frames = Array.from(text.matchAll(GO_FRAME), ([, name, path = '', line]) => ({
    place: `${name} (${nameFile(path)}:${line})`,
    isOfApplication: !GO_LIBRARY.test(path),
  }));
  return { causes: [], frames };
}
