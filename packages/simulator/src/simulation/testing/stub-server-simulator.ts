import { KeyValueStore } from '@quorate/state-machines/key-value-store'
import { noCosts } from '../node/costs.ts'
import { instantDisk } from '../node/disk.ts'
import { Simulator, type SimulatorOptions, type Workload } from '../simulator.ts'
import { networkWith } from './script-simulation.ts'
import { StubServer, stubServer } from './stub-server.protocol.ts'

/** Creates a simulation of three `StubServer` nodes, one millisecond from their clients. Everything else is instant. */
export function stubServerSimulator(
  workload: Workload,
  clients: number,
  options: Partial<SimulatorOptions> = {},
): Simulator {
  const nodes = options.nodes ?? 3
  // All nodes share one store, so it does not matter which one serves a request.
  const store = new KeyValueStore()
  const simulator = new Simulator(
    {
      protocol: stubServer,
      node: StubServer,
      nodes,
      clients,
      seed: 1,
      parameters: {},
      network: networkWith({ kind: 'constant', micros: 1_000 }),
      synchrony: { kind: 'measured' },
      costs: noCosts,
      disk: instantDisk,
      clockOffsetMicros: 0,
      clockDriftPpm: 0,
      hashesPerSecond: new Array<number>(nodes).fill(0),
      passing: 'reference',
      machine: () => store,
      byzantine: new Map(),
      checkers: [],
      recordTrace: false,
      ...options,
    },
    workload,
  )
  simulator.start()
  return simulator
}

export function serverOf(simulator: Simulator, id: number): StubServer {
  return simulator.hostOf(id).node as unknown as StubServer
}

/** Sets the mode of all nodes. */
export function setModeOfAll(simulator: Simulator, mode: StubServer['mode']): void {
  for (const host of simulator.hosts) (host.node as unknown as StubServer).mode = mode
}
