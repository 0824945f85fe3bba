import { type ChildProcess, fork } from 'node:child_process'
import type * as Cluster from '@quorate/cluster'
import type { Build } from './builds.ts'
import { machine } from './key-set-machine.ts'
import type { Answer, Request } from './replica-program.ts'
import type { Setup } from './steps.ts'
import {
  type Calls,
  type Flags,
  parametersOf,
  requestTimeoutMs,
  type Started,
  type Subject,
} from './subject.ts'

/** Replicas of `createReplica`, each in a process of its own. A new cluster always begins with one member. */
export class Replicas implements Subject {
  readonly #setup: Setup
  readonly #tools: Build

  /** @param tools the build that runs `restoreReplica` and `recoverReplica` */
  constructor(setup: Setup, tools: Build) {
    this.#setup = setup
    this.#tools = tools
  }

  start(build: Build, { host, list, join }: Flags, directory: string): Started {
    const self = host.address
    const addresses = {
      self,
      members: list ?? [...new Set([self, ...(join ?? [])])],
      join: join !== undefined,
    }
    const options = {
      ...addresses,
      directory,
      parameters: parametersOf(this.#setup),
      timeoutMs: requestTimeoutMs,
    }
    const program = new URL('./replica-program.ts', import.meta.url)
    const child = fork(program, [build.library, JSON.stringify(options)], {
      execArgv: [],
      silent: true,
    })
    return { child, calls: callsOf(child), settings: JSON.stringify(addresses) }
  }

  async restore(from: string, [directory = '']: readonly string[]): Promise<void> {
    const { restoreReplica }: typeof Cluster = await import(this.#tools.library)
    await restoreReplica({ from, directory, machine })
  }

  async recover(
    [from = '', ...others]: readonly string[],
    [directory = '']: readonly string[],
  ): Promise<void> {
    const { recoverReplica }: typeof Cluster = await import(this.#tools.library)
    await recoverReplica({ from, others, directory, machine })
  }

  async lastRevision(from: string, scratch: string): Promise<number> {
    const { recoverReplica }: typeof Cluster = await import(this.#tools.library)
    const { directories } = await recoverReplica({ from, directory: scratch, machine })
    return directories[0]?.lastRevision ?? 0
  }
}

function callsOf(child: ChildProcess): Calls {
  const pending = new Map<number, (answer: Omit<Answer, 'number'>) => void>()
  let sent = 0
  child.on('message', (answer: Answer) => pending.get(answer.number)?.(answer))
  child.once('exit', () => {
    for (const settle of pending.values()) settle({ error: 'the process has exited' })
  })
  const remote =
    <Result>(name: keyof Calls) =>
    async (...operands: string[]) => {
      const request: Request = { number: sent++, name, operands }
      const { result, error } = await new Promise<Omit<Answer, 'number'>>((settle) => {
        pending.set(request.number, settle)
        child.send(request, (failure) => failure && settle({ error: failure.message }))
      })
      pending.delete(request.number)
      if (error !== undefined) throw new Error(error)
      return result as Result
    }
  return {
    write: remote('write'),
    read: remote('read'),
    id: remote('id'),
    members: remote('members'),
    remove: remote('remove'),
    move: remote('move'),
    backup: remote('backup'),
    metrics: remote('metrics'),
  }
}
