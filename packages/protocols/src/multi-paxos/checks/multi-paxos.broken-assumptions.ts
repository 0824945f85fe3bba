import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside the assumptions of Multi-Paxos. */
export const multiPaxosBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'a majority down',
    what: 'Three of five nodes are down permanently: nothing is lost, but there is no progress.',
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
    what: 'On an asynchronous network, messages take longer than any timeout: progress is not guaranteed, but chosen values stay chosen.',
    scenario: {
      nodes: 5,
      synchrony: 'async',
      network: 'wan',
      parameters: { leaderTimeoutMs: 40, leaderSpreadMs: 20, heartbeatMs: 10 },
      for: '10s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 5,
  },
  {
    name: 'a Byzantine acceptor',
    what: 'One node of three is Byzantine and runs as twins, each seen by different peers: two leaders each find a majority, and choose different values.',
    scenario: {
      nodes: 3,
      byzantine: ['0=twins:2s'],
      faults: ['cut:1>2@0s+4s', 'cut:2>1@0s+4s'],
      for: '5s',
      expect: { verdict: 'violated', property: 'state-machine safety' },
    },
    seeds: 10,
  },
  {
    name: 'a disk that ignores fsync',
    what: 'Disks acknowledge writes before they are durable, so a power cut loses promises and acceptances.',
    scenario: {
      nodes: 3,
      faults: ['disk-lies:all@0s', 'crash:all@3s+100ms', 'crash:all@5s+100ms'],
      for: '8s',
      expect: { verdict: 'violated', property: 'state-machine safety' },
    },
    seeds: 10,
  },
]
