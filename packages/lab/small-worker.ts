import type { Plugin } from 'vite'
import { leftOutText } from './src/worker/left-out.ts'

/** Parts of the core that few runs need, by their files. */
const leftOut: { readonly [file: string]: readonly string[] } = {
  // This is needed only if a run has not proved as it went that its history is linearizable.
  'experiments/client-history-search.ts': ['searchHistory'],
  // Byzantine nodes.
  'experiments/adversaries.ts': ['parseByzantine', 'drawByzantine', 'checkFaults'],
  'simulator/adversary.ts': ['Adversary'],
  // Chaos and chains.
  'simulator/faults/chaos.ts': ['drawChaos'],
  'experiments/drawn-settings.ts': ['withDrawnSettings'],
  'experiments/sweep/fingerprint.ts': ['fingerprint'],
  'protocols/raft/checks/raft.swarm.ts': ['raftSwarmSettings', 'raftTriggerSwarmSettings'],
  'simulator/faults/connection-reset.ts': ['resetConnections'],
  'simulator/faults/old-messages.ts': ['OldMessages'],
  'simulator/network/peer-graph.ts': ['peerGraph'],
  'simulator/fast-path/fast-path-driver.ts': ['fastPathDriverOf'],
  'simulator/network/rounded-exp.ts': ['roundedExp'],
  'simulator/network/calm-links.ts': ['planOnCalmLinks'],
  'simulator/network/peer-links.ts': ['PeerLinks'],
  'experiments/chain-figures.ts': ['ChainFigures', 'longestChainOf'],
  'recording/chain-recorder.ts': ['ChainRecorder'],
  // Runs that list their steps, as shrunk runs do.
  'simulator/steps/step-spec.ts': ['parseStep', 'formatStep'],
  'simulator/steps/schedule.ts': ['Schedule'],
  'experiments/listed-clients.ts': ['ListedClients'],
  'experiments/request-text.ts': ['RememberedForms', 'parseRequest', 'commandOf'],
  // Triggers and scripted requests.
  'experiments/run-triggers.ts': ['triggerNamesOf'],
  'simulator/triggers/chain-spec.ts': ['parseChain', 'formatChain'],
  'simulator/triggers/trigger-watcher.ts': ['TriggerWatcher'],
  'protocols/raft/checks/raft.triggers.ts': ['raftTriggers'],
  'experiments/request-spec.ts': ['parseScriptedRequest', 'usesKeys'],
  'experiments/scripted-requests.ts': ['ScriptedRequests'],
  'simulator/workload/scripted-commands.ts': ['ScriptedCommands'],
  // Networks that a scenario describes itself.
  'simulator/network/network-file.ts': ['parseNetwork'],
  // Other workloads, and users' protocols.
  'experiments/store/simulated-store.ts': ['StoreCheckers', 'storeServerOf', 'StoreWorkload'],
  'simulator/workload/administrator.ts': ['Administrator'],
  'simulator/workload/payments.ts': ['PaymentWorkload'],
  'user-protocols/define-protocol.ts': ['defineProtocol'],
  'simulator/checked-node.ts': ['CheckedNode'],
  'model/protocol-error.ts': ['thrownText'],
  'model/schema/mismatch.ts': ['checkMatches'],
  // What only planted bugs, the explorer and the command line read.
  'protocols/raft/checks/raft.broken-assumptions.ts': ['raftBrokenAssumptions'],
  'protocols/raft/checks/raft.invariants.ts': ['raftInvariants', 'raftProgress'],
  'protocols/raft/checks/raft.mutants.ts': ['raftMutants'],
  'protocols/raft/checks/raft.worlds.ts': ['raftWorlds'],
}

/**
 * Keeps the worker that every visitor loads small. In it, each of these parts only throws an error, and the
 * page then gives the run to the full worker.
 */
export function smallWorker(): Plugin {
  let isSmall = false
  return {
    name: 'small-worker',
    buildStart({ input }) {
      isSmall = Object.values(input).some((file) => file.endsWith('/worker.ts'))
    },
    load(id) {
      const names = isSmall ? leftOut[id.split('/core/src/').at(-1) ?? ''] : undefined
      if (!names) return undefined
      const stubs = names.map(
        (name) => `export function ${name}() { throw new Error('${leftOutText}') }`,
      )
      return [`export * from ${JSON.stringify(`${id}?whole`)}`, ...stubs].join('\n')
    },
  }
}
