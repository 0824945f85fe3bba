import { overlapFigure } from '../games/quorums/overlap.tsx'
import { payees } from './payees.ts'

export const sceneQuorums = overlapFigure({
  title: 'Get both payments approved',
  goal: 'Each needs the votes of a quorum. Find two quorums that have no node in common.',
  nodes: 5,
  size: 3,
  names: payees,
})
