import type { AnyNode, DefinedProtocol } from '@quorate/protocol-api'

let currentJob: () => object | undefined = () => undefined

/** Tells the registries how to find the job that is running. */
export function setCurrentJob(find: typeof currentJob): void {
  currentJob = find
}

/** A user's code by name. A scenario is plain data, so that is how it refers to code. */
export class Registry<T> extends Map<string, T> {
  readonly #pinned = new WeakMap<object, Map<string, T | undefined>>()

  override get(name: string): T | undefined {
    const job = currentJob()
    const pinned = job && this.#pinned.get(job)
    return pinned?.has(name) ? pinned.get(name) : super.get(name)
  }

  /** The current job keeps what this name means now, even if the name is registered again. */
  pin(name: string): void {
    const job = currentJob()
    if (job) this.#pinned.set(job, new Map(this.#pinned.get(job)).set(name, super.get(name)))
  }
}

export const userProtocols = new Registry<DefinedProtocol>()

/** Registers a protocol, so that scenarios and commands can name it. */
export function registerProtocol<N extends AnyNode>(
  protocol: DefinedProtocol<N>,
): DefinedProtocol<N> {
  userProtocols.set(protocol.name, protocol as unknown as DefinedProtocol)
  return protocol
}

export function userProtocolNamed(name: string): DefinedProtocol | undefined {
  return userProtocols.get(name)
}

/**
 * The file that a protocol name refers to, without a planted bug: `./first-come.ts` for
 * `./first-come.ts+forgets`. Undefined for a built-in protocol.
 */
export function protocolFile(name: string): string | undefined {
  return /^([^{\n]*\.[cm]?[jt]s)(?:\+[\w-]*)?$/i.exec(name)?.[1]
}
