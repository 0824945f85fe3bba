import type { FaultAction } from './fault.ts'
import { faultTable } from './fault-table.ts'

/** A kind of fault, as help and error messages describe it. */
export interface FaultKind {
  /** Its syntax. */
  readonly form: string
  /** A description of the fault's effect, and of what ends it. */
  readonly what: string
  /** An example that is valid for Raft with five nodes. */
  readonly example: string
}

/** These are not in `faultTable`, so that the lab does not have to download them to run a scenario. */
const descriptions: { readonly [kind in FaultAction['kind']]: Omit<FaultKind, 'form'> } = {
  crash: {
    what: 'Nodes crash, and may lose their unsynced writes. They restart after the duration, if one is given. In a simulation, kill and power-loss are other names for crash.',
    example: 'crash:leader@5s+3s',
  },
  restart: {
    what: 'Crashed nodes restart and recover from their disks.',
    example: 'restart:all@9s',
  },
  pause: {
    what: 'Nodes are suspended, as in a long GC pause. Their messages and timers wait.',
    example: 'pause:2@5s+1s',
  },
  partition: {
    what: 'The network splits into groups that cannot reach each other. A node that is in no group can still reach every node.',
    example: 'partition:0,1|2,3,4@10s+5s',
  },
  cut: {
    what: 'An asymmetric partition: messages from some nodes to others are lost, but not in reverse.',
    example: 'cut:0,1>2@10s+5s',
  },
  isolate: {
    what: 'Nodes are partitioned from all others, in both directions.',
    example: 'isolate:leader@5s+3s',
  },
  reset: {
    what: 'The connections of nodes are reset: messages in flight to and from other nodes are lost.',
    example: 'reset:leader@5s',
  },
  'drop-sent': {
    what: 'The messages that crashed nodes have in flight to these receivers are lost. A node that is up loses nothing.',
    example: 'drop-sent:0>1,2@5s',
  },
  redeliver: {
    what: 'Some old messages arrive again, including ones from before a restart.',
    example: 'redeliver:all@5s',
  },
  loss: {
    what: 'A share of all messages is lost.',
    example: 'loss:5%@0s',
  },
  duplicate: {
    what: 'A share of all messages is duplicated.',
    example: 'duplicate:5%@0s',
  },
  reorder: {
    what: 'A share of all messages is overtaken by later ones.',
    example: 'reorder:5%@0s',
  },
  delay: {
    what: 'The latency of every message increases by this much.',
    example: 'delay:50ms@5s+5s',
  },
  slow: {
    what: 'The CPUs of nodes are slowed down by this factor.',
    example: 'slow:leader:10x@5s+5s',
  },
  clock: {
    what: 'The clocks of nodes jump forwards or backwards. They jump back after the duration, if one is given.',
    example: 'clock:1:-2s@5s',
  },
  drift: {
    what: 'The clocks of nodes run fast or slow by this many parts per million.',
    example: 'drift:0:200ppm@5s',
  },
  'disk-slow': {
    what: 'The disks of nodes are slowed down by this factor.',
    example: 'disk-slow:all:10x@5s+5s',
  },
  'disk-lies': {
    what: 'Disks ignore fsync: they acknowledge writes that a crash can still lose.',
    example: 'disk-lies:all@0s',
  },
  'disk-loss': {
    what: 'Nodes crash and their disks are wiped. They restart empty after the duration.',
    example: 'disk-loss:3@5s+1s',
  },
  'disk-corrupt': {
    what: 'Nodes crash, and a record on their disks is corrupted. They detect that by its checksum, and stay down.',
    example: 'disk-corrupt:1@5s',
  },
  heal: {
    what: 'All network faults end. Nodes, clocks and disks stay as they are.',
    example: 'heal@20s',
  },
  drop: {
    what: 'One message in flight is dropped.',
    example: 'drop:1>0:requestVote@152ms@160ms',
  },
  deliver: {
    what: 'One message in flight is delivered now.',
    example: 'deliver:1>0:requestVote@152ms@160ms',
  },
  hold: {
    what: 'One message in flight is delayed by the duration.',
    example: 'hold:1>0:requestVote@152ms@160ms+50ms',
  },
  repeat: {
    what: 'One message in flight is duplicated. The duration says how long after the original the copy arrives.',
    example: 'repeat:1>0:requestVote@152ms@160ms+5ms',
  },
  reseed: {
    what: 'The run is reseeded: all later random numbers come from this seed.',
    example: 'reseed:9@5s',
  },
}

/** All kinds of faults. */
export const faultKinds: { readonly [kind: string]: FaultKind } = Object.fromEntries(
  Object.entries(faultTable).map(([kind, { form }]) => [
    kind,
    { form, ...descriptions[kind as FaultAction['kind']] },
  ]),
)
