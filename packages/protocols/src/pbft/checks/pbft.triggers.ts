import type { Trigger } from '@quorate/protocol-api'
import type { Pbft } from '../pbft.ts'

export const pbftTriggers: readonly Trigger<Pbft>[] = [
  {
    name: 'view-change-begun',
    what: 'A replica leaves its view and asks for a later one.',
    level: (replica) => (replica.changing ? replica.view : 0),
  },
  {
    name: 'view-entered',
    what: 'A replica accepts a new view.',
    level: (replica) => (replica.changing ? 0 : replica.view),
  },
  {
    name: 'checkpoint-taken',
    what: 'A replica takes a checkpoint, which is not stable yet.',
    level: (replica) => replica.ownCheckpoints.at(-1)?.sequence ?? 0,
  },
  {
    name: 'checkpoint-stable',
    what: 'A checkpoint becomes stable at a replica.',
    level: (replica) => replica.stable?.sequence ?? 0,
  },
  {
    name: 'state-transfer-begun',
    what: 'A replica starts to fetch the state of a checkpoint.',
    level: (replica) => replica.transfer !== undefined,
  },
]
