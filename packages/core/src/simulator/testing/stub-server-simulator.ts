import { KeyValueStore } from '../../machines/key-value-store.ts'
import { noCosts } from '../node/costs.ts'
import { instantDisk } from '../node/disk.ts'
import { type Workload, World, type WorldOptions } from '../world.ts'
import { networkWith } from './script-world.ts'
import { StubServer, stubServer } from './stub-server.protocol.ts'

/** Creates a world of three `StubServer` nodes, one millisecond from their clients. Everything else is instant. */
export function stubServerWorld(
  workload: Workload,
  clients: number,
  options: Partial<WorldOptions> = {},
): World {
  const nodes = options.nodes ?? 3
  // All nodes share one store, so it does not matter which one serves a request.
  const store = new KeyValueStore()
  const world = new World(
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
  world.start()
  return world
}

export function serverOf(world: World, id: number): StubServer {
  return world.hostOf(id).node as unknown as StubServer
}

/** Sets the mode of all nodes. */
export function setModeOfAll(world: World, mode: StubServer['mode']): void {
  for (const host of world.hosts) (host.node as unknown as StubServer).mode = mode
}
