import type { Raft } from '@quorate/protocols/raft/raft'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { Experiment } from '../experiment.ts'
import { planOf } from '../plan/plan-of.ts'
import { formatScriptedRequest } from '../scenario/request-spec.ts'
import { type Scenario, ScenarioError } from '../scenario/scenario.ts'

const raft = { protocol: 'raft', nodes: 3, clients: 1, thinkTime: '20ms', for: '10s' }
const withLearner = { ...raft, parameters: { initialVoters: 2, initialLearners: 1 } }

function run(scenario: Scenario) {
  const experiment = new Experiment(planOf(scenario)).complete()
  return { ...experiment.report(0), servers: [...experiment.world.alive().values()] as Raft[] }
}

test('a scripted membership change is applied, and the run continues', () => {
  const { verdict, requests, metrics, servers } = run({
    ...withLearner,
    requests: ['configure 0,1,2@3s'],
  })
  expect(verdict).toBe('held')
  expect(requests).toEqual([expect.stringMatching(/^configure 0,1,2@3s: done after /)])
  expect(servers.map(({ configuration }) => configuration.voters.join())).toEqual([
    '0,1,2',
    '0,1,2',
    '0,1,2',
  ])
  expect(metrics.decisions).toBeGreaterThan(100)
})

test('steps that list only a request get a hint to use requests', () => {
  const { because } = run({ ...withLearner, steps: ['ask:0.1>0:configure 0,1,2@3s+1ms'] })
  expect(because).toContain("requests: ['configure 0,1,2@3s']")
})

test.each([0, 1, 2])(
  'a transfer to node %i waits for a leader, and makes that node lead',
  (node) => {
    const { servers } = run({ ...raft, requests: [`transfer ${node}@1s`] })
    expect(servers.findIndex(({ role }) => role === 'leader')).toBe(node)
  },
)

test.each(['raft', 'multi-paxos', 'pbft'])('reads and writes on %s get replies', (protocol) => {
  const scripted = ['put Key Value@4s', 'get Key@5s', 'put k0 mine@6s', 'get Key@1h']
  const { verdict, requests } = run({ ...raft, nodes: 4, protocol, requests: scripted })
  expect(verdict).toBe('held')
  expect(requests?.[1]).toMatch(/^get Key@5s: done after .*, answered Value$/)
  expect(requests?.[3]).toBe('get Key@1h: never sent')
})

test('a scripted read is checked for linearizability', () => {
  const scenario = {
    ...raft,
    clients: 0,
    faults: ['partition:it|rest@elected,1s', 'pause:it@elected,1s+5s'],
    requests: [
      'put k old@elected,500ms',
      'put k new at it@elected,elected,100ms',
      'get k at it@elected,5900ms',
    ],
  }
  expect(run(scenario).verdict).toBe('held')
  expect(run({ ...scenario, protocol: 'raft+read-without-quorum', for: '12s' }).because).toContain(
    'linearizability',
  )
})

test('a request at one node is not sent to another', () => {
  const { requests = [] } = run({
    ...raft,
    requests: ['put k v at follower@5s', 'transfer at follower@6s'],
  })
  expect(requests.map((line) => line.split(': ')[1])).toEqual([
    'refused (not the leader)',
    'refused (not the leader)',
  ])
})

test.each([
  ['configure 0,1', 'the time is missing'],
  ['configure 0,3@1s', 'there is no node 3'],
  ['configure 0,1|1@1s', 'node 1 is named twice'],
  ['configure 0,,1@1s', "'' is not a node"],
  ['configure 0|1|2@1s', 'is not a request'],
  ['transfer 7@1s', 'there is no node 7'],
  ['propose blue@1s', 'Raft has no such command'],
  ['get k by lease now@1s', 'is not a request'],
  ['get k at all@1s', "'all' is not one node"],
  ['get k at it@1s', "'it' is the node that fired a trigger"],
  ['put k v@1s+1s', "'1s+1s' is not a time"],
])('%s is rejected', (request, message) => {
  expect(() => planOf({ ...raft, requests: [request] })).toThrow(message)
})

test('requests are rejected if nothing would check or send them', () => {
  expect(() => planOf({ ...raft, workload: 'store', requests: ['get k@1s'] })).toThrow(
    'needs the workload key-value',
  )
  expect(() => planOf({ ...raft, steps: [], requests: ['get k@1s'] })).toThrow(
    'remove one of the two settings',
  )
  expect(() => planOf({ protocol: 'pbft', requests: ['get k at 1@1s'] })).toThrow('asks every node')
})

test('any request is either rejected or survives a round trip', () => {
  const verb = fc.constantFrom('put', 'get', 'swap', 'delete', 'configure', 'transfer')
  const word = fc.constantFrom('k', 'at', '1', '0,1', '0|2', 'it', 'random', 'by', 'lease')
  const when = fc.constantFrom('1s', 'elected', 'every:1s,restarted')
  fc.assert(
    fc.property(verb, fc.array(word, { maxLength: 4 }), when, (first, words, timing) => {
      const spec = `${[first, ...words].join(' ')}@${timing}`
      let written: string[] | undefined
      try {
        written = planOf({ ...raft, requests: [spec] }).requests?.map(formatScriptedRequest)
      } catch (error) {
        expect(error).toBeInstanceOf(ScenarioError)
        return
      }
      expect(written).toEqual([spec])
    }),
    { numRuns: 300 },
  )
})
