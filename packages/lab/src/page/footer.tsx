import type { Player } from '../state/player.ts'
import { Scrubber } from './scrubber.tsx'
import { Transport } from './transport.tsx'

/** The playback controls. */
export function Footer({ player }: { readonly player: Player }) {
  return (
    <footer>
      <div class="controls">
        <Transport player={player} />
        <Scrubber player={player} />
      </div>
    </footer>
  )
}
