import { useSignalEffect } from '@preact/signals'
import { withStatedDraws } from '../../scenario-settings.ts'
import { fragmentOf } from '../../setting-texts.ts'
import type { Edits } from '../../state/edits.ts'
import { readAddress, writeAddress } from '../../state/page-address.ts'
import type { Run } from '../../state/run.ts'

/** Once a run is recorded, writes what chaos has drawn into its settings and into the page's address. */
export function useStatedAddress(run: Run, edits: Edits): void {
  useSignalEffect(() => {
    const { scenario } = run.player.recording.value
    if (!scenario || run.isBusy.value || run.refusal.value !== undefined) return
    const given = edits.settings.peek()
    const settings = withStatedDraws(given, scenario)
    if (fragmentOf(settings) === fragmentOf(given)) return
    edits.settings.value = settings
    history.replaceState(null, '', writeAddress({ ...readAddress(location.hash), settings }))
  })
}
