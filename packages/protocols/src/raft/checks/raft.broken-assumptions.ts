import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside Raft's assumptions. */
export const raftBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'a majority down',
    what: 'Three of five servers are down permanently: nothing is lost, but there is no progress.',
    scenario: {
      nodes: 5,
      faults: ['crash:0,1,2@2s'],
      for: '10s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 1,
  },
  {
    name: 'no bound on delays',
    what: 'On an asynchronous network, messages take longer than any timeout: progress is not guaranteed, but committed entries stay committed.',
    scenario: {
      nodes: 5,
      synchrony: 'async',
      network: 'wan',
      parameters: { electionTimeoutMs: 40, electionSpreadMs: 20, heartbeatMs: 10 },
      for: '10s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 5,
  },
  {
    name: 'a Byzantine server',
    what: 'One server of three is Byzantine and runs as twins, each seen by different peers: one term gets two leaders, and the logs diverge.',
    scenario: {
      nodes: 3,
      byzantine: ['0=twins:2s'],
      clients: 3,
      thinkTime: '50ms',
      faults: ['pause:leader@2s+1s'],
      for: '5s',
      expect: { verdict: 'violated' },
    },
    seeds: 10,
  },
]
