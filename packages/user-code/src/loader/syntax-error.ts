import { spawnSync } from 'node:child_process'
import { basename } from 'node:path'
import { compiledCode } from './job-files.ts'

/**
 * Finds the line of a syntax error in an ES module, which Node.js prints but leaves out of the error.
 * @returns undefined unless this file has the error
 */
export function locatedError(path: string, message: string): SyntaxError | undefined {
  const { stderr } = spawnSync(process.execPath, ['--check', '--input-type=module'], {
    input: compiledCode(path),
    encoding: 'utf8',
    env: { ...process.env, NODE_OPTIONS: undefined },
  })
  const [, line] = /^\[stdin\]:(\d+)/.exec(stderr ?? '') ?? []
  if (line === undefined || !stderr.includes(`SyntaxError: ${message}`)) return undefined
  const error = new SyntaxError(`${message}, at ${basename(path)}:${line}`)
  return Object.assign(error, { stack: String(error) })
}
