import type { Checker, Reply, StateMachine } from '@quorate/protocol-api'
import type { LatencyModel } from '../network/latency.ts'
import type { NetworkProfile } from '../network/profile.ts'
import { noCosts } from '../node/costs.ts'
import { Simulator, type SimulatorOptions, type Workload } from '../simulator.ts'
import { type Action, Script, script } from './script.protocol.ts'

/** The latency of every message in a `ScriptSimulation`. */
export const latencyMicros = 1_000
/** The duration of every sync in a `ScriptSimulation`. */
const syncMicros = 200

/** One region with one latency model and unlimited bandwidth. */
export function networkWith(latency: LatencyModel): NetworkProfile {
  return {
    name: 'place',
    summary: 'for a test',
    regions: ['here'],
    latency: [[latency]],
    uploadBitsPerSecond: [Number.POSITIVE_INFINITY],
    downloadBitsPerSecond: [Number.POSITIVE_INFINITY],
    placement: { kind: 'roundRobin' },
    topology: { kind: 'mesh' },
    ordered: true,
  }
}

const noMachine: StateMachine = {
  apply: () => new Uint8Array(0),
  query: () => new Uint8Array(0),
  snapshot: () => new Uint8Array(0),
  restore: () => {},
  undo: () => {},
  forgetUndo: () => {},
}

/** Records the replies to a client as text, with their time and sender. */
class Answers implements Workload {
  readonly got: string[] = []

  start(): void {}

  woken(): void {}

  replied(simulator: Simulator, _client: number, { request, outcome }: Reply, from: number): void {
    this.got.push(`${simulator.nowMicros} ${request.sequence} ${outcome.kind} by ${from}`)
  }
}

/** A simulation of three scripted nodes and one client, in which everything takes a fixed time. */
export class ScriptSimulation {
  readonly simulator: Simulator
  readonly answers = new Answers()
  private sequence = 0

  constructor(options: Partial<SimulatorOptions> = {}, checkers: readonly Checker[] = []) {
    const nodes = options.nodes ?? 3
    this.simulator = new Simulator(
      {
        protocol: script,
        node: Script,
        nodes,
        clients: 1,
        seed: 1,
        parameters: {},
        network: networkWith({ kind: 'constant', micros: latencyMicros }),
        synchrony: { kind: 'measured' },
        costs: noCosts,
        disk: {
          syncMicros,
          syncJitter: 0,
          bytesPerSecond: Number.POSITIVE_INFINITY,
          tornProbability: 0.5,
        },
        clockOffsetMicros: 0,
        clockDriftPpm: 0,
        hashesPerSecond: new Array<number>(nodes).fill(1),
        passing: 'reference',
        machine: () => noMachine,
        byzantine: new Map(),
        checkers,
        recordTrace: true,
        ...options,
      },
      this.answers,
    )
    this.simulator.start()
  }

  /** Sends a node a request with these actions, which arrives at `atMicros`. */
  perform(node: number, atMicros: number, ...actions: Action[]): this {
    this.sequence++
    const request = { client: 0, sequence: this.sequence }
    this.simulator.at(Math.max(0, atMicros - latencyMicros), () => {
      this.simulator.request(0, node, { kind: 'run', actions }, request)
    })
    return this
  }

  /** Runs until the given time. */
  until(micros: number): this {
    this.simulator.advance(micros)
    return this
  }

  node(id: number): Script {
    return this.simulator.hostOf(id).node as unknown as Script
  }

  /** Returns a node's log, without its start and the requests. */
  log(id: number): string[] {
    return this.node(id).log.filter((line) => !/ (start|request \d+)$/.test(line))
  }
}

export const record = (value: string): Action => ({ kind: 'record', value })
export const send = (to: number, value: string): Action => ({ kind: 'send', to, value })
export const sendEagerly = (to: number, value: string): Action => ({
  kind: 'sendEagerly',
  to,
  value,
})
export const setTimer = (timer: 'alarm' | 'bell', delay: number): Action => ({
  kind: 'setTimer',
  timer,
  delay,
})
