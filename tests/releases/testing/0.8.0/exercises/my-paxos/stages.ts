// The stages of the exercise. You need not read or change this file.

import { defineProtocol } from 'quorate'
import { presentation } from './checks/presentation.ts'
import { invariants, sometimes } from './checks/properties.ts'
import { commands, scripts } from './checks/scripts.ts'
import { searches } from './checks/searches.ts'
import { PaxosNode } from './node.ts'

export { describeNode, explanations } from './checks/properties.ts'
export { rules } from './checks/rules.ts'

export default defineProtocol({
  name: 'my-paxos',
  family: 'crash',
  shape: 'decision',
  node: PaxosNode,
  roles: ['idle', 'candidate', 'leader'],
  roleOf: (node) => node.role,
  leader: 'leader',
  invariants,
  sometimes,
  presentation,
})

const walks = [3, 4, 5].map((nodes) => ({
  situation: `There are ${nodes} nodes. Commands, deliveries, timeouts and faults happen in a random order.`,
  nodes,
  commands,
  walks: 10,
  stepsPerWalk: 150,
}))

const fullCheck = {
  situation:
    'The simulations, the model checker and the deep search of quorate check try your node in situations of their own.',
  check: {},
}

export const stages = [
  { title: 'elect a leader', cases: [...scripts.electLeader, ...searches.electLeader] },
  { title: 'choose a value', cases: [...scripts.chooseValue, ...searches.chooseValue] },
  { title: 'adopt earlier votes', cases: [...scripts.adoptVotes, ...searches.adoptVotes] },
  { title: 'keep promises', cases: [...scripts.keepPromises, ...searches.keepPromises] },
  { title: 'retry', cases: [...scripts.retryBallots, ...searches.retry] },
  { title: 'survive crashes', cases: [...scripts.surviveCrashes, ...searches.surviveCrashes] },
  { title: 'survive random faults', cases: [...walks, ...searches.randomFaults] },
  { title: 'pass the full check', cases: [fullCheck] },
]
