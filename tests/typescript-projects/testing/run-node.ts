import { execFile } from 'node:child_process'
import { resolve } from 'node:path'

export interface Exit {
  readonly exitCode: number | null
  /** Standard output, followed by standard error. */
  readonly output: string
}

/** The Node.js that runs Quorate and the compiled programs. */
export const nodeUnderTest = resolve(process.env.CORPUS_NODE || process.execPath)

/** Stops a process that never ends, which would otherwise outlive its test. */
const timeoutMs = 150_000

export function runNode(node: string, args: readonly string[], cwd: string): Promise<Exit> {
  const env = { ...process.env }
  for (const name of ['NODE_OPTIONS', 'NODE_PATH', 'FORCE_COLOR', 'NO_COLOR']) delete env[name]
  return new Promise((done) => {
    const child = execFile(node, args, { cwd, env, timeout: timeoutMs }, (_, stdout, stderr) =>
      done({ exitCode: child.exitCode, output: stdout + stderr }),
    )
  })
}

/** Returns the output of a process, or throws if the process had another exit code. */
export function outputOf(name: string, { exitCode, output }: Exit, expectedCode = 0): string {
  if (exitCode === expectedCode) return output
  throw new Error(`${name} exited with code ${exitCode}, not ${expectedCode}:\n${output}`)
}
