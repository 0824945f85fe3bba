import { familyOf } from '../families/families.ts'
import type { Hand } from './hand/hand.ts'
import { HandBar } from './hand/hand-bar.tsx'
import { Logs } from './logs.tsx'
import { Moment } from './moment.tsx'
import { Ring } from './network/ring.tsx'
import type { Player } from './player.ts'
import { isNarrow } from './viewport.ts'

/** The state at the cursor: the caption, the network, and the nodes' logs. */
export function Scene({
  player,
  hand,
}: {
  readonly player: Player
  readonly hand?: Hand | undefined
}) {
  const film = player.film.value
  const Aside = familyOf(film)?.Aside
  const hasLogs = film.logs.some((log) => log.length > 0)
  return (
    <>
      <Moment player={player} />
      {film.nodes > 0 && <Ring player={player} hand={hand} />}
      {hand && <HandBar hand={hand} />}
      {Aside ? (
        <Aside reel={player.reel} />
      ) : (
        hasLogs && <Logs player={player} columns={isNarrow.value ? 5 : 6} />
      )}
    </>
  )
}
