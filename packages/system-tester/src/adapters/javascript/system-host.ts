import { defaultExportOf } from '@quorate/user-code/loader/default-export'
import {
  type HostOrder,
  maxStartMicros,
  type StartReply,
  type StartRequest,
} from '../../messages/lockstep.ts'
import type { SocketEvent } from '../../messages/sockets.ts'
import type { SystemClient, SystemDefinition } from '../../system/index.ts'
import type { HostSettings } from '../lockstep/adapter.ts'
import type { HarnessLink } from './harness-link.ts'
import { installHolderAgent } from './holder-agent.ts'
import { hostErrorOf, reportMissingModules, watchReferenceErrors } from './host-errors.ts'
import { receiveSigterm } from './signals.ts'
import { HostSockets } from './sockets/host-sockets.ts'
import type { ThreadPool } from './thread-pool/thread-pool.ts'
import type { Timers } from './time/timers.ts'

const { pathToFileURL } = process.getBuiltinModule('node:url')

/** A message of one of the harness's clients. */
interface Call {
  readonly src: string
  readonly body: StartRequest & {
    readonly type: string
    readonly msg_id: number
    readonly request?: object
  }
}

/** A role's `start` that has not returned in time. */
interface Pending {
  readonly returned: Promise<void>
}

interface HostNode {
  readonly link: HarnessLink
  readonly threadPool: ThreadPool
  readonly timers: Timers
}

/** A script that has not begun to listen by then may never do so, as a worker does not. */
const maxListenMs = 5_000
/** Maelstrom's codes for an error with an unknown outcome, and for one without an effect. */
const errorCodes = { indefinite: 13, definite: 14 }

/** The harness's agent in the process of a system's host. It has the sockets, and starts a role and a client. */
export class SystemHost {
  readonly sockets: HostSockets
  readonly #link: HarnessLink
  readonly #settings: HostSettings
  readonly #directory: string
  readonly #isUndefinedName: (error: unknown) => boolean
  #client: SystemClient | undefined
  #hasListened = false
  #hasClosedServer = false
  #onListening: (() => void) | undefined
  #isStarting = true
  #isTerminating = false
  #hasLoggedMistake = false
  /** How many writes the host has made, and how many of its connections were refused. */
  readonly #counts = { writes: 0, refusals: 0 }

  constructor({ link, threadPool, timers }: HostNode, settings: HostSettings, directory: string) {
    this.#link = link
    this.#directory = directory
    this.#isUndefinedName = settings.isClient ? watchReferenceErrors() : () => false
    reportMissingModules(link, directory)
    this.#settings = settings
    installHolderAgent(link, settings)
    this.sockets = new HostSockets({
      name: settings.context.name,
      hosts: settings.hosts,
      send: (call) => {
        link.reporter.writeStdout(`${JSON.stringify(call)}\n`)
        if (call.type === 'write') this.#counts.writes += 1
        // A start may close a listener that has only probed a port.
        if (call.type === 'unlisten' && !this.#isStarting) this.#hasClosedServer = true
        if (call.type !== 'listen' || call.port !== (settings.readyPort ?? call.port)) return
        this.#hasListened = true
        this.#onListening?.()
      },
      atEndOfTurn: (callback) => timers.atEndOfTurn(callback),
      finishLookup: (complete) => threadPool.complete('dns', complete),
      missHost: (name, words) => link.miss({ kind: 'host', name, words }),
      escape: (words) => link.escape(words),
    })
  }

  get keepsProgramAlive(): boolean {
    const { isClient, hasScript } = this.#settings
    const awaitsHarness = isClient || (this.#isStarting && !hasScript)
    return (awaitsHarness && !this.#mayRunOutOfWork) || this.sockets.keepProgramAlive
  }

  /** Whether the process may end because it has nothing left to do, although the harness could still call its client. */
  get #mayRunOutOfWork(): boolean {
    const canEndItself = this.#hasClosedServer || process.exitCode !== undefined
    return this.#isTerminating || (this.#settings.isSupervised && !this.#isStarting && canEndItself)
  }

  /** From now on the client gets no requests, and does not keep the process alive. */
  beginTermination(): void {
    this.#isTerminating = true
  }

  receive(line: string): void {
    const message = JSON.parse(line) as Call | SocketEvent | { readonly order: HostOrder }
    if ('order' in message) {
      this.beginTermination()
      return receiveSigterm(this.#link)
    }
    if ('body' in message) return void this.#answer(message)
    if (message.type === 'error' && message.code === 'ECONNREFUSED') this.#counts.refusals += 1
    this.sockets.receive(message)
  }

  async #answer({
    src: dest,
    body: { type, msg_id: id, request, awaitsStart },
  }: Call): Promise<void> {
    const before = { ...this.#counts }
    let body: object
    try {
      const result = request ? await this.#call(type, request) : await this.#start(awaitsStart)
      body = { type: `${type}_ok`, result }
    } catch (error) {
      if (!request && this.#settings.isSupervised) return this.#throwUncaught(error)
      if (request) this.#reportIfMistake(error, type)
      else this.#link.note(hostErrorOf(error, this.#directory))
      // The stack of a failed start, or of a mistake in the client, is needed to find its cause.
      if (!request || this.#isFirstMistake(error)) console.error(error)
      const isDefinite = Object(error).name === 'DefiniteFailure'
      const { writes, refusals } = this.#counts
      const isRefused = !isDefinite && refusals > before.refusals && writes === before.writes
      body = {
        type: 'error',
        code: errorCodes[isDefinite ? 'definite' : 'indefinite'],
        text: errorText(error),
        ...(isRefused && { refused: true }),
      }
    }
    const reply = { src: this.#settings.context.name, dest, body: { ...body, in_reply_to: id } }
    this.#link.send(`${this.#jsonOf(reply, type)}\n`)
  }

  /** Outside a test, the error of a start would be an uncaught exception of the main module. */
  #throwUncaught(error: unknown): void {
    this.beginTermination()
    process.nextTick(() => {
      throw error
    })
  }

  /** A mistyped name or a missing package would make each such request an unknown outcome, which any model allows. */
  #reportIfMistake(thrown: unknown, type: string): void {
    const error = hostErrorOf(thrown, this.#directory)
    if (!error.isLoadError && !this.#isUndefinedName(thrown)) return
    const what = error.isLoadError ? 'could not load a module' : 'has a mistake'
    const at = error.isLoadError || error.location === undefined ? '' : `, at ${error.location}`
    const text = `${what} in the client's ${type}(): ${error.text}${at}`
    this.#link.note({ ...error, kind: 'mistake', text })
  }

  /** `fetch` throws a `TypeError` too, but with a cause. */
  #isFirstMistake(error: unknown): boolean {
    const isMistake =
      (error instanceof TypeError || error instanceof ReferenceError) && !error.cause
    const isFirst = isMistake && !this.#hasLoggedMistake
    this.#hasLoggedMistake ||= isMistake
    return isFirst
  }

  async #start(awaitsStart: boolean | undefined): Promise<StartReply> {
    let pending: Pending | undefined
    const { context, file, hasStart, hasScript, isClient } = this.#settings
    if (hasScript && !this.#hasListened) {
      await new Promise<void>((resolve) => {
        this.#onListening = resolve
        setTimeout(resolve, maxListenMs).unref()
      })
    }
    if (hasStart || isClient) {
      const system = defaultExportOf(await import(pathToFileURL(file).href)) as SystemDefinition
      const role = system.roles[context.role] ?? {}
      // The only JavaScript that runs on a host of PostgreSQL is the function that sets up its schema.
      const started =
        typeof role.schema === 'function' ? role.schema(context) : role.start?.(context)
      pending = await this.#awaitStart(started)
      if (awaitsStart) await pending?.returned
      if (isClient) this.#client = await clientBeside(pending, async () => system.client?.(context))
      if (isClient && Object(this.#client) !== this.#client)
        this.#link.stop(
          'got no object from client(): return one with a function for each type of request',
        )
      const unknown =
        isClient && system.readOnly?.find((type) => typeof this.#client?.[type] !== 'function')
      if (unknown)
        this.#link.stop(`has no function ${unknown} in its client, although readOnly names it`)
    }
    this.#isStarting = false
    return pending || (hasScript && !this.#hasListened) ? 'pending' : undefined
  }

  /** A `start` that stays pending is a worker's main loop. If it rejects later, that is an uncaught exception. */
  #awaitStart(started: unknown): Promise<Pending | undefined> | undefined {
    if (typeof Object(started).then !== 'function') return undefined
    return new Promise((resolve, reject) => {
      let [succeed, fail] = [() => resolve(undefined), reject]
      const timer = setTimeout(() => {
        this.#link.warn(
          `had not returned from start() after ${maxStartMicros / 1e6} s, and has counted as running since then`,
        )
        fail = (error) => void Promise.reject(error)
        resolve({ returned: new Promise((returned) => (succeed = returned)) })
      }, maxStartMicros / 1_000).unref()
      Promise.resolve(started)
        .then(
          () => succeed(),
          (error) => fail(error),
        )
        .finally(() => clearTimeout(timer))
    })
  }

  #call(type: string, request: object): unknown {
    const client = this.#client
    // A request stands for work from outside, which a load balancer stops sending before SIGTERM.
    if (this.#isTerminating) throw definiteFailure('the host is shutting down')
    if (typeof client?.[type] !== 'function') {
      // After a restart, `client()` may still be under way, or have failed.
      if (this.#isStarting) throw definiteFailure('the client is not ready')
      const known = Object.keys(client ?? {}).join(', ') || 'none'
      return this.#link.stop(
        `got a request of the type '${type}', but the functions of its client are ${known}`,
      )
    }
    return client[type]({ type, ...request })
  }

  /** JSON would silently turn a `Map` or a `Response` into `{}`, which equals every other. */
  #jsonOf(reply: object, type: string): string {
    return JSON.stringify(reply, (_, value: unknown) => {
      const prototype = typeof value === 'object' && value !== null && Object.getPrototypeOf(value)
      const isPlain =
        !prototype || Array.isArray(value) || Object.getPrototypeOf(prototype) === null
      if (isPlain && typeof value !== 'bigint' && typeof value !== 'function') return value
      const kind = Object(value).constructor?.name
      return this.#link.stop(
        `returned a ${kind} from the client's ${type}(), but a reply must be JSON data, or nothing`,
      )
    })
  }
}

/** A `start` that is pending may only be slow, and the client may need what it builds. */
async function clientBeside<Client>(pending: Pending | undefined, create: () => Promise<Client>) {
  try {
    return await create()
  } catch (error) {
    if (!pending) throw error
    console.error(error)
    await pending.returned
    return await create()
  }
}

function definiteFailure(message: string): Error {
  return Object.assign(new Error(message), { name: 'DefiniteFailure' })
}

/** `fetch` hides the reason in `cause`. */
function errorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  const text =
    error.name === 'Error' || error.name === 'DefiniteFailure' || error.cause
      ? error.message
      : String(error)
  const { cause } = error
  return cause instanceof Error ? `${text}: ${Reflect.get(cause, 'code') ?? cause.message}` : text
}
