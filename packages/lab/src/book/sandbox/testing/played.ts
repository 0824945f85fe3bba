import { actionsIn } from '../link.ts'
import type { Action, ProtocolName } from '../network/actions.ts'
import type { Snapshot } from '../network/snapshot.ts'
import { Replay } from '../replay.ts'

/** The actions that these codes of a link stand for. The codes may be separated by spaces. */
export function actionsOf(codes: string): Action[] {
  const actions = actionsIn(codes.replaceAll(' ', ''))
  if (!actions) throw new Error(`'${codes}' has a code that stands for no action`)
  return actions
}

export function played(protocol: ProtocolName, codes: string): Snapshot {
  return new Replay(protocol).snapshotsOf(actionsOf(codes)).at(-1) as Snapshot
}
