import { int64, message } from '@quorate/state-machines/etcd'

/** Fault injection: `cut` stops all messages between the node and one peer, until `heal`. */
export const faultMethodPaths = {
  cut: '/quorate.Faults/Cut',
  heal: '/quorate.Faults/Heal',
} as const

export type LinkAction = keyof typeof faultMethodPaths

export const faultRequest = message({ peer: int64(1) })
