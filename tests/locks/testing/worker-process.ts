import { type ChildProcess, fork } from 'node:child_process'
import { on } from 'node:events'
import { join } from 'node:path'
import type { TestContext } from 'vitest'
import { kill } from './kill.ts'
import type { Commands, Response } from './serve-commands.ts'

/** A child process that runs a program of this folder. The program calls `serveCommands`. */
export class WorkerProcess<Served extends Commands> {
  readonly #child: ChildProcess
  #lastId = 0

  static async start<Served extends Commands>(
    context: TestContext,
    program: string,
    ...parameters: (string | number)[]
  ): Promise<WorkerProcess<Served>> {
    const child = fork(join(import.meta.dirname, program), parameters.map(String), { execArgv: [] })
    const worker = new WorkerProcess<Served>(child)
    context.onTestFinished(() => worker.kill())
    await worker.#resultOf(0)
    return worker
  }

  private constructor(child: ChildProcess) {
    this.#child = child
  }

  call<Name extends keyof Served>(
    command: Name,
    ...parameters: Parameters<Served[Name]>
  ): Promise<Awaited<ReturnType<Served[Name]>>> {
    const id = ++this.#lastId
    this.#child.send({ id, command, parameters })
    return this.#resultOf(id) as Promise<Awaited<ReturnType<Served[Name]>>>
  }

  pause(): void {
    this.#child.kill('SIGSTOP')
  }

  resume(): void {
    this.#child.kill('SIGCONT')
  }

  kill(): Promise<void> {
    return kill(this.#child)
  }

  async #resultOf(id: number): Promise<unknown> {
    for await (const [message] of on(this.#child, 'message', { close: ['exit'] })) {
      const response = message as Response
      if (response.id !== id) continue
      if (response.error !== undefined) throw new Error(response.error)
      return response.result
    }
    throw new Error(`the worker ${this.#child.spawnargs.join(' ')} exited before it responded`)
  }
}
