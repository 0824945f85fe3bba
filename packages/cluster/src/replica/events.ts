import { inspect } from 'node:util'

/** Something that a replica has noticed or done. */
export interface ReplicaEvent {
  /**
   * What the event is about:
   * - `network`: a member has been unreachable for 5 s, or is reachable again.
   * - `members`: a member has joined, was removed, has caught up, or stays behind.
   * - `leader`: a leader was elected, or there has been none for 5 s.
   * - `storage`: a damaged file is being repaired, a snapshot has failed, `backup` has kept the earlier file, or the
   *   backup from before a switch was written or has failed.
   * - `space`: the store is full or has room again, or the machine's state is near its size limit.
   * - `settings`: options or clocks disagree, or the initial members have not all met yet.
   * - `machine`: the machine breaks a rule, or the cluster has switched to another version.
   * - `divergence`: the states of the replicas differ, or agree again.
   */
  readonly kind:
    | 'network'
    | 'members'
    | 'leader'
    | 'storage'
    | 'space'
    | 'settings'
    | 'machine'
    | 'divergence'
  /** A `warning` needs an operator's attention. */
  readonly level: 'info' | 'warning'
  readonly message: string
}

export type Report = (event: ReplicaEvent) => void

export function printWarning({ level, message }: ReplicaEvent): void {
  if (level === 'warning') process.emitWarning(message, 'QuorateWarning')
}

/** Runs the program's callback outside the node's current step, so that it cannot disturb the node. */
export function isolated(onEvent: Report): Report {
  return (event) =>
    void Promise.resolve(event)
      .then(onEvent)
      .catch((error: unknown) => {
        const reason = error instanceof Error ? error.message : inspect(error)
        const message = `onEvent failed (${reason}) on the event: ${event.message}`
        printWarning({ ...event, level: 'warning', message })
      })
}
