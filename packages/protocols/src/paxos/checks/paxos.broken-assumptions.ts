import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside the assumptions of Paxos. */
export const paxosBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'duelling proposers',
    what: 'With equal message delays and no backoff, proposers preempt each other forever: no value is chosen, but safety holds.',
    scenario: {
      nodes: 5,
      network: { regions: ['one'], oneWayLatencyMs: [[20]], jitter: 0 },
      parameters: { backoffMs: 0 },
      for: '61s',
      expect: { verdict: 'violated', property: 'termination' },
    },
    seeds: 1,
  },
  {
    name: 'a majority down',
    what: 'Three of five nodes are down permanently: safety holds, but nothing is decided.',
    scenario: {
      nodes: 5,
      network: 'wan',
      faults: ['crash:0,1,2@0s'],
      for: '10s',
      expect: { verdict: 'inconclusive', property: 'termination' },
    },
    seeds: 1,
  },
  {
    name: 'no bound on delays',
    what: 'On an asynchronous network, with ballot timeouts shorter than a round trip, a decision may take arbitrarily long, but safety holds.',
    scenario: {
      nodes: 5,
      network: 'wan',
      synchrony: 'async',
      parameters: { backoffMs: 1, ballotTimeoutMs: 1 },
      for: '1s',
      expect: { verdict: 'inconclusive', property: 'termination' },
    },
    seeds: 1,
  },
  {
    name: 'a Byzantine acceptor',
    what: 'One node of three is Byzantine and runs as twins, one for each of the others: both find a majority, and decide their own values.',
    scenario: {
      nodes: 3,
      network: 'wan',
      byzantine: ['0=twins'],
      faults: ['cut:1>2@0s+8s', 'cut:2>1@0s+8s'],
      for: '10s',
      expect: { verdict: 'violated', property: 'agreement' },
    },
    seeds: 10,
  },
]
