import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import type { Methods } from './replica-program.ts'

/** The test's end of a process that runs `replica-program.ts`. It takes one call at a time. */
export class ReplicaProcess {
  readonly #child: ChildProcess
  readonly #exited: Promise<unknown>

  /** @param release the `quorate/cluster` that the process uses */
  constructor(release: URL) {
    const program = new URL('./replica-program.ts', import.meta.url)
    this.#child = fork(program, [release.href], { execArgv: [], serialization: 'advanced' })
    this.#exited = once(this.#child, 'exit')
  }

  async call<Name extends keyof Methods>(
    name: Name,
    ...operands: Parameters<Methods[Name]>
  ): Promise<Awaited<ReturnType<Methods[Name]>>> {
    this.#child.send([name, ...operands])
    const [{ result, error }] = await Promise.race([
      once(this.#child, 'message'),
      this.#exited.then(() => [{ error: 'its process has exited' }]),
    ])
    if (error) throw new Error(`${name} has failed: ${error}`)
    return result
  }

  async kill(): Promise<void> {
    this.#child.kill()
    await this.#exited
  }
}
