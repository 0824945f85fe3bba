import type { FaultAction } from './fault.ts'

/**
 * The syntax of each kind of fault. The parser needs only this, so the help texts are in `fault-kinds.ts`,
 * which the lab does not have to download to run a scenario.
 */
export const faultForms: { readonly [kind: string]: string } = {
  crash: 'crash:TARGET@5s+3s',
  restart: 'restart:TARGET@5s',
  pause: 'pause:TARGET@5s+1s',
  partition: 'partition:0,1|2,3,4@10s+5s',
  cut: 'cut:0,1>2@10s+5s',
  isolate: 'isolate:TARGET@5s+3s',
  reset: 'reset:TARGET@5s',
  redeliver: 'redeliver:TARGET@5s',
  loss: 'loss:5%@0s',
  duplicate: 'duplicate:5%@0s',
  reorder: 'reorder:5%@0s',
  delay: 'delay:50ms@5s+5s',
  slow: 'slow:TARGET:10x@5s+5s',
  clock: 'clock:TARGET:+500ms@5s',
  drift: 'drift:TARGET:200ppm@5s',
  'disk-slow': 'disk-slow:TARGET:10x@5s+5s',
  'disk-lies': 'disk-lies:TARGET@5s',
  'disk-loss': 'disk-loss:TARGET@5s+1s',
  'disk-corrupt': 'disk-corrupt:TARGET@5s',
  heal: 'heal@20s',
  drop: 'drop:MESSAGE@160ms',
  deliver: 'deliver:MESSAGE@160ms',
  hold: 'hold:MESSAGE@160ms+50ms',
  repeat: 'repeat:MESSAGE@160ms+5ms',
  reseed: 'reseed:SEED@5s',
} satisfies { readonly [kind in FaultAction['kind']]: string }
