import {
  type AnyNode,
  type AnyNodeClass,
  decode,
  type Micros,
  type NodeId,
  type Outcome,
  type RequestId,
} from '@quorate/protocol-api'
import type { HostConfig, HostUnderTest, SystemUnderTest } from './host-under-test.ts'
import { type Observation, Probe, type ProbeAction, Report } from './probe.declaration.ts'

/** An entry in a trial's log of observations and actions. */
export type Entry =
  | { readonly kind: 'said'; readonly node: NodeId; readonly report: Report }
  | { readonly kind: 'replied'; readonly request: RequestId; readonly outcome: Outcome }
  | { readonly kind: 'crashed' | 'restarted'; readonly node: NodeId }

export type ObservationOf<K extends Observation['kind']> = Extract<
  Observation,
  { readonly kind: K }
>

/** Thrown if a host breaks one of its duties. */
class ConformanceError extends Error {
  override readonly name = 'ConformanceError'
}

/** @throws ConformanceError if the condition is false */
export function mustHold(holds: boolean, otherwise: string): asserts holds {
  if (!holds) throw new ConformanceError(otherwise)
}

/** @throws ConformanceError unless both are the same as JSON */
export function mustEqual(what: string, actual: unknown, expected: unknown): void {
  const [is, ought] = [shown(actual), shown(expected)]
  mustHold(is === ought, `${what}: ${is}, and should be ${ought}`)
}

function shown(value: unknown): string {
  return JSON.stringify(value, (_, inside: unknown) =>
    inside instanceof Uint8Array ? [...inside] : inside,
  )
}

export const defaultHostConfig: HostConfig = {
  nodes: 3,
  seed: 1,
  passing: 'reference',
  linkMicros: 1_000,
  syncMicros: 200,
}
/** Long enough for messages to come and go while an fsync is in flight. */
const slowSyncMicros = 150_000
export const slowDisk: HostConfig = { ...defaultHostConfig, syncMicros: slowSyncMicros }
/** Much shorter than a slow sync, and much longer than a few message delays. */
export const shortMicros = 20_000
/** Long enough for all pending work to finish, even a slow sync. */
export const longMicros = 4 * slowSyncMicros
/** The polling interval of `until`. */
const sliceMicros = 5_000

/** A system of probes, and everything that they have reported. */
export class Trial {
  readonly log: Entry[] = []
  readonly #system: SystemUnderTest
  #sequence = 0

  private constructor(system: SystemUnderTest, log: Entry[]) {
    this.#system = system
    this.log = log
  }

  static async start(
    host: HostUnderTest,
    config: HostConfig = defaultHostConfig,
    nodeClass: AnyNodeClass = Probe,
  ): Promise<Trial> {
    const log: Entry[] = []
    const system = await host.start(nodeClass, config, {
      output: (node, output) => {
        if (output.kind !== 'decided') return
        log.push({ kind: 'said', node, report: decode(Report, output.value) })
      },
      replied: (request, outcome) => log.push({ kind: 'replied', request, outcome }),
    })
    return new Trial(system, log)
  }

  /** Runs the test, and stops the system whatever the result. */
  static async run(
    host: HostUnderTest,
    config: HostConfig,
    test: (trial: Trial) => Promise<void>,
  ): Promise<void> {
    const trial = await Trial.start(host, config)
    try {
      await test(trial)
    } finally {
      await trial.#system.stop()
    }
  }

  /** Makes a node perform these actions in one step. */
  async perform(node: NodeId, ...actions: ProbeAction[]): Promise<RequestId> {
    this.#sequence += 1
    const request = { client: 0, sequence: this.#sequence }
    await this.#system.propose(node, { kind: 'run', actions }, request)
    return request
  }

  async pass(micros: Micros): Promise<void> {
    await this.#system.pass(micros)
  }

  /** Advances time until the condition holds. @throws ConformanceError on a timeout */
  async until(what: string, isSo: () => boolean): Promise<void> {
    for (let waited = 0; !isSo(); waited += sliceMicros) {
      mustHold(waited < 10 * longMicros, `never seen: ${what}`)
      await this.pass(sliceMicros)
    }
  }

  async crash(node: NodeId): Promise<void> {
    await this.#system.crash(node)
    this.log.push({ kind: 'crashed', node })
  }

  async restart(node: NodeId): Promise<void> {
    this.log.push({ kind: 'restarted', node })
    await this.#system.restart(node)
  }

  async pause(node: NodeId): Promise<void> {
    await this.#system.pause(node)
  }

  async resume(node: NodeId): Promise<void> {
    await this.#system.resume(node)
  }

  node(id: NodeId): AnyNode {
    const node = this.#system.node(id)
    mustHold(node !== undefined, `node ${id} is down`)
    return node
  }

  /** Returns a node's reports, oldest first. */
  reports(node: NodeId): Report[] {
    return this.log.flatMap((entry) =>
      entry.kind === 'said' && entry.node === node ? [entry.report] : [],
    )
  }

  /** Returns a node's reports of one kind. */
  observations<K extends Observation['kind']>(
    node: NodeId,
    kind: K,
  ): (Report & { readonly seen: ObservationOf<K> })[] {
    return this.reports(node).filter(
      (report): report is Report & { readonly seen: ObservationOf<K> } => report.seen.kind === kind,
    )
  }

  /** The notes that a node has received, oldest first. */
  received(node: NodeId): string[] {
    return this.observations(node, 'received').map(({ seen }) => seen.note)
  }

  /** Returns the replies to a request. */
  replies(request: RequestId): Outcome[] {
    return this.log.flatMap((entry) =>
      entry.kind === 'replied' && entry.request.sequence === request.sequence
        ? [entry.outcome]
        : [],
    )
  }

  /** The notes that a node has recorded, oldest first. */
  recorded(node: NodeId): string[] {
    return this.observations(node, 'recorded').map(({ seen }) => seen.note)
  }

  /** Returns the notes that a node recovered from its disk at its latest start. */
  recovered(node: NodeId): readonly string[] {
    const started = this.observations(node, 'started').at(-1)
    mustHold(started !== undefined, `node ${node} never started`)
    return started.seen.notes
  }
}
