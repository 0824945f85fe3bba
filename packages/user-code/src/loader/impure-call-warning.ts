import { relative } from 'node:path'
import { isTypeScript } from './file-kinds.ts'
import { compiledCode } from './job-files.ts'
import { factsOf } from './syntax/cached-facts.ts'
import { mayHaveImpureCall } from './syntax/impure-calls.ts'
import { ownFilesOf } from './user-protocol.ts'

/** A warning, if a loaded protocol reads the real clock or draws its own random numbers in one of the user's files. */
export function impureCallWarning(
  file: string,
  consequence = 'a seed may not repeat its run',
): string | undefined {
  const [first] = ownFilesOf(file).flatMap((path, index) => {
    const code = compiledCode(path)
    // If TypeScript has changed, this thread has loaded the parser, and spares the other threads that.
    const calls = isTypeScript(path) || mayHaveImpureCall(code) ? factsOf(code).impureCalls : []
    const name = index === 0 ? file : relative('.', path)
    return calls.map(({ call, line }) => `${name}:${line} calls ${call}`)
  })
  return (
    first &&
    `warning: ${first}, so ${consequence}: take time and randomness from the host, or from a rule's arguments`
  )
}
