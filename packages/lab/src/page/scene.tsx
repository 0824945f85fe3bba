import { useState } from 'preact/hooks'
import { familyOf } from '../families/families.ts'
import type { FaultInjector } from '../state/fault-injector.ts'
import type { Player } from '../state/player.ts'
import { lazy } from '../ui/lazy.tsx'
import { isNarrow } from '../ui/viewport.ts'
import { ActionBar } from './action-bar.tsx'
import { Logs } from './logs.tsx'
import { Moment } from './moment.tsx'
import { Ring } from './network/ring.tsx'

const NodeFields = lazy(() => import('./fields/node-fields.tsx'))
const Submissions = lazy(() => import('../families/submissions.tsx'))
const LegendDialog = lazy(() => import('./legend/legend-dialog.tsx'))

/** The state at the cursor: the caption, the network, and the nodes' logs or fields. */
export function Scene({
  player,
  injector,
}: {
  readonly player: Player
  readonly injector?: FaultInjector | undefined
}) {
  const recording = player.recording.value
  const Aside = familyOf(recording)?.Aside
  // The tree of blocks lists the transactions itself, but on a phone it is in another tab.
  const isListedHere = isNarrow.value || !recording.family.chain
  const hasLogs = recording.logs.some((log) => log.length > 0)
  return (
    <>
      <Moment player={player} />
      {recording.nodes > 0 && <Legend />}
      {recording.nodes > 0 && <Ring player={player} injector={injector} />}
      {injector && <ActionBar injector={injector} />}
      {recording.submissions && isListedHere && <Submissions playback={player.playback} />}
      {Aside ? <Aside playback={player.playback} /> : hasLogs && <Logs player={player} />}
      {recording.fields && <NodeFields player={player} fields={recording.fields} />}
    </>
  )
}

function Legend() {
  const [isOpen, setOpen] = useState(false)
  return (
    <div class="legend-opener">
      <button type="button" class="link" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        Legend
      </button>
      {isOpen && <LegendDialog onClose={() => setOpen(false)} />}
    </div>
  )
}
