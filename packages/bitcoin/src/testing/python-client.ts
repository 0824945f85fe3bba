import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { onTestFinished } from 'vitest'

const folder = fileURLToPath(new URL('../../clients/', import.meta.url))
const python = `${folder}.venv/bin/python`

/** The suffix for a test's name if the Python clients are not installed; empty if they are. */
export const withoutPythonClients = existsSync(python)
  ? ''
  : ' (needs packages/bitcoin/clients/.venv, with requirements.txt installed)'

export interface PythonClient {
  write(line: string): void
  /** The next line of its output, as JSON. */
  read<Value>(): Promise<Value>
}

/** Runs a script of the clients' folder until the test is over. */
export function runPythonClient(script: string, ...words: string[]): PythonClient {
  const child = spawn(python, [folder + script, ...words], { stdio: ['pipe', 'pipe', 'inherit'] })
  onTestFinished(() => void child.kill())
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]()
  return {
    write: (line) => child.stdin.write(`${line}\n`),
    read: async () => {
      const { done, value } = await lines.next()
      if (done) throw new Error(`${script} has exited`)
      return JSON.parse(value)
    },
  }
}
