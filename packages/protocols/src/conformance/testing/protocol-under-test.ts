import { memoized } from '@quorate/primitives/testing/memoized'
import {
  type AnyNode,
  type AnyNodeClass,
  type Checker,
  type DefinedProtocol,
  encode,
  finish,
  type Host,
  type NodeId,
  type RequestId,
  type Type,
  type Violation,
} from '@quorate/protocol-api'
import { Experiment } from '@quorate/simulator/experiments/experiment'
import type { Plan } from '@quorate/simulator/experiments/plan/plan'
import type { Passing } from '@quorate/simulator/simulation/network/transmission'

/** A protocol, and chaos runs of it. */
export interface ProtocolUnderTest {
  readonly protocol: DefinedProtocol
  /** A chaos run: the same for the same seed, however messages pass. */
  plan(seed: number, passing: Passing): Plan
}

/** The number of encodings that are kept for each kind of value. */
const maxKeptPerKind = 32

/**
 * A sample of what a run put through the codecs of its protocol: a few encodings of each kind of
 * value.
 */
class Traffic {
  readonly messages = new Map<string, Uint8Array>()
  readonly records = new Map<string, Uint8Array>()
  readonly commands = new Map<string, Uint8Array>()
  /** The number of messages to an unknown node. */
  misdirected = 0

  /** Keeps short encodings rather than long ones: they test as much, and cost less. */
  note(into: Map<string, Uint8Array>, type: Type<unknown>, value: unknown): void {
    const { kind } = value as { readonly kind: string }
    const key = `${kind} ${finish(type.hash(0, value)) & (maxKeptPerKind - 1)}`
    const known = into.get(key)
    if (known === undefined || type.size(value) < known.length) into.set(key, encode(type, value))
  }
}

type AnyHost = Host<unknown, unknown, string>

/** Wraps the class to record its traffic. */
function withTrafficRecording(nodeClass: AnyNodeClass, traffic: Traffic): AnyNodeClass {
  const message = nodeClass.schema.message as Type<unknown>
  const record = nodeClass.schema.record as Type<unknown>
  const command = nodeClass.schema.command as Type<unknown>

  const notingHost = (host: AnyHost): AnyHost => {
    const leave = (to: NodeId, sent: unknown): void => {
      traffic.note(traffic.messages, message, sent)
      if (!host.nodes.includes(to)) traffic.misdirected += 1
    }
    const noted: Partial<AnyHost> = {
      send: (to, sent) => {
        leave(to, sent)
        host.send(to, sent)
      },
      sendEagerly: (to, sent) => {
        leave(to, sent)
        host.sendEagerly(to, sent)
      },
      persist: (kept) => {
        traffic.note(traffic.records, record, kept)
        return host.persist(kept)
      },
    }
    return new Proxy(host, {
      get(target, name) {
        const value: unknown = Reflect.get(Object.hasOwn(noted, name) ? noted : target, name)
        return typeof value === 'function' ? value.bind(target) : value
      },
    })
  }

  return class extends nodeClass {
    constructor(host: AnyHost, parameters: never) {
      super(notingHost(host), parameters)
    }

    override propose(asked: unknown, request: RequestId): void {
      traffic.note(traffic.commands, command, asked)
      super.propose(asked, request)
    }
  }
}

/** A run in which the durable fields were compared with the fold of the records after every step. */
interface VerifiedRun {
  readonly violation: Violation | undefined
  readonly traceHash: string
  readonly counts: { recorded: number; crashed: number; restarted: number }
}

function verifiedRun(under: ProtocolUnderTest, seed: number): VerifiedRun {
  const counts = { recorded: 0, crashed: 0, restarted: 0 }
  const counter: Checker = {
    property: 'counted',
    kind: 'safety',
    violation: undefined,
    recorded: () => {
      counts.recorded += 1
    },
    crashed: () => {
      counts.crashed += 1
    },
    restarted: () => {
      counts.restarted += 1
    },
  }
  const plan = under.plan(seed, 'reference')
  const protocol: DefinedProtocol = {
    ...under.protocol,
    checkers: (context) => [...under.protocol.checkers(context), counter],
  }
  const { world: simulator } = new Experiment(
    { ...plan, protocol },
    { verifyFold: true },
  ).complete()
  return { violation: simulator.violation, traceHash: simulator.trace.hash, counts }
}

/** A run in which the traffic between the nodes, disks and clients was sampled. */
interface SampledRun {
  readonly traffic: Traffic
  readonly traceHash: string
}

function sampledRun(under: ProtocolUnderTest, seed: number): SampledRun {
  const traffic = new Traffic()
  const plan = under.plan(seed, 'reference')
  const node = withTrafficRecording(plan.node, traffic)
  return { traffic, traceHash: new Experiment({ ...plan, node }).complete().world.trace.hash }
}

/** A protocol with the runs that several tests read. Each run is made when a test first asks for its seed. */
export interface SharedRuns extends ProtocolUnderTest {
  verified(seed: number): VerifiedRun
  sampled(seed: number): SampledRun
}

export function withSharedRuns(under: ProtocolUnderTest): SharedRuns {
  return {
    ...under,
    verified: memoized((seed: number) => verifiedRun(under, seed)),
    sampled: memoized((seed: number) => sampledRun(under, seed)),
  }
}

/** Inspects the live nodes after each of the first events, and then periodically until the run ends. */
export function watchRun(
  under: ProtocolUnderTest,
  seed: number,
  watchedEvents: number,
  look: (nodes: ReadonlyMap<NodeId, AnyNode>, event: number) => void,
): void {
  const experiment = new Experiment(under.plan(seed, 'reference'))
  const { world: simulator } = experiment
  do look(simulator.alive(), simulator.trace.length)
  while (!experiment.advance(simulator.trace.length < watchedEvents ? 1 : 97))
  look(simulator.alive(), simulator.trace.length)
}

export interface ProtocolTest {
  /** The title of the test. */
  readonly name: string
  /** @throws Error if the protocol fails the test */
  run(): void
}

/** The size of the test runs. */
export interface Effort {
  readonly seeds: readonly number[]
  /** The subset of the seeds for which every message is encoded and decoded, which can be slow. */
  readonly encodedSeeds: readonly number[]
  /** The number of initial events after each of which the nodes are checked. */
  readonly watchedEvents: number
  /** Hostile inputs in all, shared by the three decoders. */
  readonly hostileInputs: number
}
