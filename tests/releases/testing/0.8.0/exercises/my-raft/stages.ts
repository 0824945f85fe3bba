// The stages of the exercise. You need not read or change this file.

import { defineProtocol } from 'quorate'
import { electionRules } from './checks/election-rules.ts'
import * as electionScripts from './checks/election-scripts.ts'
import { logRules } from './checks/log-rules.ts'
import * as logScripts from './checks/log-scripts.ts'
import { presentation } from './checks/presentation.ts'
import { checkers, invariants, sometimes } from './checks/properties.ts'
import { commands } from './checks/script-events.ts'
import { searches } from './checks/searches.ts'
import { RaftNode } from './node.ts'

export { describeNode, explanations } from './checks/properties.ts'

export const rules = [...electionRules, ...logRules]

export default defineProtocol({
  name: 'my-raft',
  family: 'crash',
  shape: 'log',
  node: RaftNode,
  roles: ['follower', 'candidate', 'leader'],
  roleOf: (node) => node.role,
  leader: 'leader',
  invariants,
  checkers,
  sometimes,
  presentation,
})

const scripts = { ...electionScripts, ...logScripts }

const walks = [3, 4, 5].map((nodes) => ({
  situation: `There are ${nodes} nodes. Commands, deliveries, timeouts and faults happen in a random order.`,
  nodes,
  commands,
  walks: 6,
  stepsPerWalk: 300,
}))

const fullCheck = {
  situation:
    'The simulations, the model checker and the deep search of quorate check try your node in situations of their own.',
  check: {},
}

export const stages = [
  { title: 'elect a leader', cases: [...scripts.electLeader, ...searches.electLeader] },
  {
    title: 'at most one leader per term',
    cases: [...scripts.oneLeaderPerTerm, ...searches.oneLeaderPerTerm],
  },
  { title: 'replicate the log', cases: [...scripts.replicate, ...searches.replicate] },
  { title: 'repair logs that differ', cases: [...scripts.repair, ...searches.repair] },
  {
    title: 'elect only up-to-date nodes',
    cases: [...scripts.electCompleteLogs, ...searches.electCompleteLogs],
  },
  {
    title: 'commit entries of earlier terms safely',
    cases: [...scripts.commitCurrentTerm, ...searches.commitCurrentTerm],
  },
  { title: 'survive crashes', cases: [...scripts.surviveCrashes, ...searches.surviveCrashes] },
  { title: 'survive random faults', cases: [...walks, ...searches.randomFaults] },
  { title: 'pass the full check', cases: [fullCheck] },
]
