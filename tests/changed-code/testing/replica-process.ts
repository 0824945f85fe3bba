import { type ChildProcess, fork } from 'node:child_process'
import type { Ledger } from './ledger.ts'
import type { Actions, Message, Setup } from './replica-program.ts'

/** One run of the application, from its start to its exit. */
export class ReplicaProcess {
  readonly name: string
  /** The warnings about the machine, the refusals and the fatal error. */
  readonly complaints = new Set<string>()
  isReady = false
  hasExited = false
  acknowledgedCalls = 0
  readonly #child: ChildProcess
  #onAnswer: ((answer: { result?: unknown; error?: string }) => void) | undefined

  constructor(name: string, setup: Setup, ledger: Ledger, log: (line: string) => void) {
    this.name = name
    this.#child = fork(new URL('replica-program.ts', import.meta.url), [JSON.stringify(setup)], {
      execArgv: [],
      stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
    })
    this.#child.stderr?.on('data', (text) => log(`${name} prints: ${text}`))
    this.#child.on('close', (code, signal) => {
      log(`${name} has exited with ${code ?? signal}`)
      this.hasExited = true
      this.#onAnswer?.({ error: 'the process has exited' })
    })
    this.#child.on('message', (message: Message) => {
      switch (message.kind) {
        case 'ready':
          this.isReady = true
          return log(`${name} is ready`)
        case 'answer':
          return this.#onAnswer?.(message)
        case 'event':
          return log(`${name}: ${message.text}`)
        case 'complaint':
          if (!this.complaints.has(message.text)) log(`${name} complains: ${message.text}`)
          return this.complaints.add(message.text)
        default:
          if (message.kind === 'run') this.acknowledgedCalls += 1
          for (const sighting of message.sightings)
            ledger.add(sighting, `a ${message.kind} of ${name}`)
      }
    })
  }

  get isServing(): boolean {
    return this.isReady && !this.hasExited
  }

  /** Sets the commands that the process calls in turn. It does nothing if the process has exited. */
  load(commands: Setup['commands']): void {
    this.#child.send(['load', commands], () => {})
  }

  /** Only one action may be under way at a time. */
  ask<Name extends keyof Actions>(name: Name, ...operands: Parameters<Actions[Name]>) {
    return new Promise<Awaited<ReturnType<Actions[Name]>>>((resolve, reject) => {
      const fail = (reason: string) =>
        reject(new Error(`${name} failed on ${this.name}: ${reason}`))
      this.#onAnswer = ({ result, error }) => (error ? fail(error) : resolve(result as never))
      this.#child.send([name, ...operands], (error) => error && fail(error.message))
    })
  }

  stop(how: 'close' | 'kill'): void {
    this.#child.kill(how === 'close' ? 'SIGTERM' : 'SIGKILL')
  }
}
