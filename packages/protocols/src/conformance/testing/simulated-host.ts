import { CommandList } from '@quorate/model-checker/world/command-list'
import type { AnyNodeClass, Micros } from '@quorate/protocol-api'
import type { NetworkProfile } from '@quorate/simulator/simulation/network/profiles'
import { noCosts } from '@quorate/simulator/simulation/node/costs'
import { defaultDisk } from '@quorate/simulator/simulation/node/disk'
import { Simulator } from '@quorate/simulator/simulation/simulator'
import type { HostConfig, HostListener, HostUnderTest, SystemUnderTest } from './host-under-test.ts'
import { probeProtocol } from './probe.declaration.ts'

/** Every message takes about this long, with enough jitter to distinguish seeds. Links are FIFO. */
function networkOf(linkMicros: Micros): NetworkProfile {
  return {
    name: 'conformance',
    summary: 'every link alike',
    regions: ['here'],
    latency: [
      [{ kind: 'uniform', lowMicros: linkMicros, highMicros: Math.ceil(linkMicros * 1.1) }],
    ],
    uploadBitsPerSecond: [Number.POSITIVE_INFINITY],
    downloadBitsPerSecond: [Number.POSITIVE_INFINITY],
    placement: { kind: 'roundRobin' },
    topology: { kind: 'mesh' },
    ordered: true,
  }
}

function simulatorOf(
  nodeClass: AnyNodeClass,
  config: HostConfig,
  listener: HostListener,
): Simulator {
  const { nodes, seed, passing, linkMicros, syncMicros } = config
  const simulator = new Simulator(
    {
      protocol: probeProtocol(nodeClass),
      node: nodeClass,
      nodes,
      clients: 1,
      seed,
      parameters: {},
      network: networkOf(linkMicros),
      synchrony: { kind: 'measured' },
      costs: noCosts,
      disk: { ...defaultDisk, syncMicros, syncJitter: 0.1 },
      clockOffsetMicros: 1_000_000,
      clockDriftPpm: 200,
      hashesPerSecond: new Array<number>(nodes).fill(200),
      passing,
      machine: () => new CommandList(),
      byzantine: new Map(),
      checkers: [],
      recordTrace: false,
      verifyFold: true,
    },
    {
      start: () => {},
      replied: (_simulator, _client, { request, outcome }) => listener.replied(request, outcome),
      woken: () => {},
    },
  )
  simulator.onOutput = (node, output) => listener.output(node, output)
  return simulator
}

/** The simulator, as the conformance suite sees it. */
export const simulatedHost: HostUnderTest = {
  name: 'the simulator',
  cannot: {},
  start(nodeClass, config, listener): SystemUnderTest {
    const simulator = simulatorOf(nodeClass, config, listener)
    simulator.start()
    return {
      propose: (node, command, request) => simulator.request(0, node, command, request),
      pass: (micros) => {
        simulator.advance(simulator.nowMicros + micros)
        if (simulator.violation) throw new Error(simulator.violation.message)
      },
      crash: (node) => simulator.hostOf(node).crash(),
      restart: (node) => simulator.hostOf(node).restart(),
      pause: (node) => simulator.hostOf(node).pause(),
      resume: (node) => simulator.hostOf(node).resume(),
      node: (id) => simulator.hostOf(id).node,
      stop: () => {},
    }
  },
}
