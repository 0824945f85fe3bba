/** The file, line and column at the end of a stack frame, as V8, Firefox and Safari write them. */
const framePattern = /^(?:\s+at (?:async )?(?:.*? \()?|[^\s@]*@)(.+?):(\d+):\d+\)?$/

interface Frame {
  readonly file: string
  readonly line: string
}

/**
 * Returns the location at which a user's code caused an exception, as `my-protocol.ts:31`: the innermost stack frame that is
 * outside Quorate and the installed packages. Call it where the exception was caught.
 *
 * The folder is left out, so that a run gives the same report on every machine. The column is left out
 * because removing types moves it.
 */
export function sourceLocationOf(error: Error): string | undefined {
  const [own, ...callers] = currentFrames()
  if (!own) return undefined
  // The folder of all packages in a checkout, or else the folder of the bundle.
  const library = own.file.replace(/(?:primitives\/src\/|cli\/bundle\/)?[^/]*$/, '')
  // The built-in protocols never throw these on purpose, so someone has edited one.
  const isSlip = error instanceof TypeError || error instanceof ReferenceError
  const isUsers = ({ file }: Frame) =>
    file.startsWith(library)
      ? isSlip &&
        file.startsWith(`${library}protocols/`) &&
        !/\/(define-protocol|members)\//.test(file)
      : !/^node:|^<anonymous>|^eval at |\/node_modules\//.test(file)
  // The program that started the run is on the stack too, but it is not the cause.
  const isCaller = ({ file, line }: Frame) =>
    callers.some((caller) => caller.file === file && caller.line === line)
  const frame = framesOf(error).find((frame) => isUsers(frame) && !isCaller(frame))
  return frame && `${fileNameOf(frame.file)}:${frame.line}`
}

function framesOf({ stack = '', message }: Error): Frame[] {
  // A message may quote another stack.
  // oxlint-disable-next-line error-text/no-matching -- removes the message, whatever it says
  const lines = String(stack).replace(message, '').split('\n')
  return lines.flatMap((text) => {
    const [, file, line] = framePattern.exec(text) ?? []
    return file === undefined || line === undefined ? [] : [{ file, line }]
  })
}

/** The whole stack of the caller. V8 would keep only its first ten frames. */
function currentFrames(): Frame[] {
  const engine = Error as { stackTraceLimit?: number | undefined }
  const { stackTraceLimit } = engine
  engine.stackTraceLimit = Number.POSITIVE_INFINITY
  const error = new Error('current stack')
  engine.stackTraceLimit = stackTraceLimit
  return framesOf(error)
}

function fileNameOf(file: string): string {
  const isUrl = file.includes('://')
  const name = (isUrl ? file.replace(/[?#].*/, '') : file).replace(/.*[/\\]/, '')
  return isUrl ? decodeURIComponent(name) : name
}
