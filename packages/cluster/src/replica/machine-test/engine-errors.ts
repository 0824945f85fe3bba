import type { Debugger, InspectorNotification, Session } from 'node:inspector'
import { createRequire } from 'node:module'

// Tells an error that the JavaScript engine threw from one that a program threw on purpose. Both are the same kind of
// object, so the command runs once more under V8's debugger, which shows where the error is first thrown.

const engineClasses = [TypeError, RangeError, ReferenceError, SyntaxError, URIError]
/** The debugger reaches only a remote view of an error, so it leaves the index of the first throw in this property. */
const firstThrowKey = 'quorate.firstThrow'

/** By the frames of an error's stack. Each throw under the debugger takes milliseconds. */
const knownLocations = new Map<string, boolean>()
let observer: ThrowObserver | null | undefined

/**
 * Runs a command that has just thrown on another copy of the state.
 * @param repeat runs the command, and returns what it has thrown
 * @returns whether the engine threw the error, or undefined if this process has no debugger to tell
 */
export function isThrownByEngine(error: unknown, repeat: () => unknown): boolean | undefined {
  const frames = hasEngineClass(error) ? framesOf(error).join('\n') : undefined
  const known = frames === undefined ? false : knownLocations.get(frames)
  if (known === undefined && observer === undefined) observer = connect()
  if (known !== undefined || !observer) {
    repeat()
    return known
  }
  const isOfEngine = observer.isThrownByEngine(repeat)
  if (frames) knownLocations.set(frames, isOfEngine)
  return isOfEngine
}

/** The engine throws no subclass, such as that of a validation library. */
function hasEngineClass(error: unknown): error is Error {
  const prototype = error instanceof Error && Object.getPrototypeOf(error)
  return engineClasses.some((one) => one.prototype === prototype)
}

function framesOf({ stack = '', message }: Error): string[] {
  return stack.split('\n').slice(message.split('\n').length)
}

/** During a pause, the frames of the command are below those of the debugger's listener. */
function currentFrames(): string[] {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = 20
  const error = new Error()
  Error.stackTraceLimit = limit
  return framesOf(error)
}

function connect(): ThrowObserver | null {
  try {
    const { Session } = createRequire(import.meta.url)('node:inspector')
    return new ThrowObserver(new Session())
  } catch {
    // Node.js was built without the inspector, or runs with --permission.
    return null
  }
}

interface Throw {
  readonly location: Debugger.Location
  readonly frames: readonly string[]
}

/** It stays connected, because V8 discards the block coverage of the user's tests when its debugger is disabled. */
class ThrowObserver {
  readonly #session: Session
  readonly #scripts = new Map<string, Debugger.ScriptParsedEventDataType>()

  constructor(session: Session) {
    this.#session = session
    session.connect()
    session.on('Debugger.scriptParsed', ({ params }) => {
      this.#scripts.set(params.scriptId, params)
    })
    this.#post('Debugger.enable')
  }

  isThrownByEngine(run: () => unknown): boolean {
    const throws: Throw[] = []
    const record = ({ params }: InspectorNotification<Debugger.PausedEventDataType>) =>
      this.#record(params, throws)
    this.#session.on('Debugger.paused', record)
    this.#pauseOnExceptions(true)
    let error: unknown
    try {
      error = run()
    } finally {
      this.#pauseOnExceptions(false)
      this.#session.off('Debugger.paused', record)
    }
    if (!hasEngineClass(error)) return false
    const first = throws[Reflect.get(error, Symbol.for(firstThrowKey))]
    // The debugger does not pause at a stack overflow. A frozen error cannot be marked, and is the program's.
    if (first === undefined) return Object.isExtensible(error)
    if (this.#scripts.get(first.location.scriptId)?.url.startsWith('node:')) return false
    if (!this.#isThrowStatement(first.location)) return true
    // In `throw new Misspelt()`, the engine creates its own error at the position of the statement.
    const [creation = 'unknown'] = framesOf(error)
    return error instanceof ReferenceError && first.frames.includes(creation)
  }

  #pauseOnExceptions(pauses: boolean): void {
    this.#post('Debugger.setSkipAllPauses', { skip: !pauses })
    this.#post('Debugger.setPauseOnExceptions', { state: pauses ? 'all' : 'none' })
  }

  #record({ reason, data, callFrames }: Debugger.PausedEventDataType, throws: Throw[]): void {
    const [frame] = callFrames
    // The user's own debugger may have paused at a breakpoint.
    if (reason !== 'exception' || frame === undefined) return
    const { objectId } = data as { objectId?: string }
    const functionDeclaration = `function () { this[Symbol.for('${firstThrowKey}')] ??= ${throws.length} }`
    if (objectId) this.#post('Runtime.callFunctionOn', { objectId, functionDeclaration })
    throws.push({ location: frame.location, frames: currentFrames() })
    this.#post('Debugger.resume')
  }

  #isThrowStatement({ scriptId, lineNumber, columnNumber = 0 }: Debugger.Location): boolean {
    const { startLine = 0, startColumn = 0 } = this.#scripts.get(scriptId) ?? {}
    const { scriptSource } = this.#post<Debugger.GetScriptSourceReturnType>(
      'Debugger.getScriptSource',
      { scriptId },
    )
    const line = scriptSource.split(/\r\n|[\n\r\u2028\u2029]/)[lineNumber - startLine] ?? ''
    const column = columnNumber - (lineNumber === startLine ? startColumn : 0)
    return /^throw(?![\w$])/.test(line.slice(column))
  }

  /** A session in the same thread answers before `post` returns. */
  #post<Answer>(method: string, parameters: object = {}): Answer {
    let answer: unknown
    this.#session.post(method, parameters, (_, result) => {
      answer = result
    })
    return answer as Answer
  }
}
