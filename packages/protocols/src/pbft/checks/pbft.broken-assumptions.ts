import type { BrokenAssumption } from '@quorate/protocol-api'

/** Scenarios just outside PBFT's assumptions. */
export const pbftBrokenAssumptions: readonly BrokenAssumption[] = [
  {
    name: 'n = 3f',
    what: 'With one Byzantine replica of three, two quorums share only that replica: it sends a different batch to each of the others, and both commit theirs.',
    scenario: {
      nodes: 3,
      byzantine: ['0=equivocates'],
      allowExcessFaults: true,
      for: '3s',
      expect: { verdict: 'violated', property: 'prepared certificates agree' },
    },
    seeds: 1,
  },
  {
    name: 'f + 1 Byzantine of 3f + 1',
    what: 'Two of four replicas collude and equivocate: the other two commit different batches.',
    scenario: {
      nodes: 4,
      byzantine: ['0=equivocates', '3=equivocates'],
      allowExcessFaults: true,
      for: '3s',
      expect: { verdict: 'violated', property: 'prepared certificates agree' },
    },
    seeds: 1,
  },
  {
    name: 'f + 1 silent of 3f + 1',
    what: 'Two of four replicas are silent: there is no quorum, so nothing is committed.',
    scenario: {
      nodes: 4,
      byzantine: ['0=silent', '3=silent'],
      allowExcessFaults: true,
      for: '3s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 1,
  },
  {
    name: 'no GST',
    what: 'An adversary delays messages at will: views keep changing and little is executed, but safety holds.',
    scenario: {
      nodes: 4,
      synchrony: 'partial:1h',
      for: '60s',
      expect: { verdict: 'inconclusive', property: 'progress' },
    },
    seeds: 1,
  },
]
