/** Runs code that throws and catches very many errors. Capturing their stacks would take most of its time. */
export function withoutStackTraces<Result>(run: () => Result): Result {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 0
  try {
    return run()
  } finally {
    Error.stackTraceLimit = stackTraceLimit
  }
}
