import type { FaultAction } from './fault.ts'
import { faultForms } from './fault-forms.ts'

/** A kind of fault, as help and error messages describe it. */
export interface FaultKind {
  /** Its syntax. */
  readonly form: string
  /** What it does, and what ends it. */
  readonly what: string
  /** An example that is valid for Raft with five nodes. */
  readonly example: string
}

const descriptions: { readonly [kind in FaultAction['kind']]: Omit<FaultKind, 'form'> } = {
  crash: {
    what: 'Nodes stop, and lose what was not yet on disk. They start again after the time, or never.',
    example: 'crash:leader@5s+3s',
  },
  restart: {
    what: 'Nodes that have crashed start again, with what their disks hold.',
    example: 'restart:all@9s',
  },
  pause: {
    what: 'Nodes stand still, as during a long garbage collection: messages and timers wait for them.',
    example: 'pause:2@5s+1s',
  },
  partition: {
    what: 'Groups of nodes cannot reach each other. A node in no group reaches all.',
    example: 'partition:0,1|2,3,4@10s+5s',
  },
  cut: {
    what: 'Messages from some nodes to others are lost; the way back is open.',
    example: 'cut:0,1>2@10s+5s',
  },
  isolate: {
    what: 'Nodes are cut off from all others, in both directions.',
    example: 'isolate:leader@5s+3s',
  },
  reset: {
    what: 'The connections of nodes are reset: messages in flight to and from other nodes are lost.',
    example: 'reset:leader@5s',
  },
  redeliver: {
    what: 'Some messages that nodes received long ago, also before a restart, arrive again.',
    example: 'redeliver:all@5s',
  },
  loss: {
    what: 'A share of all messages is lost.',
    example: 'loss:5%@0s',
  },
  duplicate: {
    what: 'A share of all messages arrives twice.',
    example: 'duplicate:5%@0s',
  },
  reorder: {
    what: 'A share of all messages is overtaken by later ones.',
    example: 'reorder:5%@0s',
  },
  delay: {
    what: 'Every message takes this much longer.',
    example: 'delay:50ms@5s+5s',
  },
  slow: {
    what: 'Everything that nodes compute takes this many times as long.',
    example: 'slow:leader:10x@5s+5s',
  },
  clock: {
    what: 'The clocks of nodes jump, forwards or backwards; after the time, if one is given, back again.',
    example: 'clock:1:-2s@5s',
  },
  drift: {
    what: 'The clocks of nodes run too fast, or too slowly, by this many parts in a million.',
    example: 'drift:0:200ppm@5s',
  },
  'disk-slow': {
    what: 'The disks of nodes take this many times as long.',
    example: 'disk-slow:all:10x@5s+5s',
  },
  'disk-lies': {
    what: 'Disks say that a write is durable before it is: a crash loses it.',
    example: 'disk-lies:all@0s',
  },
  'disk-loss': {
    what: 'Nodes crash and lose all that is on their disks. They start again, empty, after the time.',
    example: 'disk-loss:3@5s+1s',
  },
  'disk-corrupt': {
    what: 'Nodes crash, and a record on their disks is damaged: its checksum shows it, and they stay down.',
    example: 'disk-corrupt:1@5s',
  },
  heal: {
    what: 'Every fault of the network ends. Nodes, clocks and disks stay as they are.',
    example: 'heal@20s',
  },
  drop: {
    what: 'One message is lost on its way.',
    example: 'drop:1>0:requestVote@152ms@160ms',
  },
  deliver: {
    what: 'One message on its way arrives now.',
    example: 'deliver:1>0:requestVote@152ms@160ms',
  },
  hold: {
    what: 'One message arrives this much later than it would have.',
    example: 'hold:1>0:requestVote@152ms@160ms+50ms',
  },
  repeat: {
    what: 'One message arrives twice, the second time this much after the first.',
    example: 'repeat:1>0:requestVote@152ms@160ms+5ms',
  },
  reseed: {
    what: 'Other luck: what is drawn from then on comes from this seed.',
    example: 'reseed:9@5s',
  },
}

/** All kinds of faults. */
export const faultKinds: { readonly [kind: string]: FaultKind } = Object.fromEntries(
  Object.entries(faultForms).map(([kind, form]) => [
    kind,
    { form, ...descriptions[kind as FaultAction['kind']] },
  ]),
)
