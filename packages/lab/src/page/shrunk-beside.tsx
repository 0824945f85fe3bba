import type { Scenario } from '@quorate/simulator/experiments'
import { writeAddress } from '../state/page-address.ts'
import type { Player } from '../state/player.ts'
import { Session } from '../state/session.ts'
import type { TaskResult } from '../state/workers.ts'
import { Tabs } from '../ui/tabs.tsx'
import { useOwned } from '../ui/use-owned.ts'
import { diagramTabs } from './diagram-tabs.tsx'
import { Footer } from './footer.tsx'
import { useShortcuts } from './use-shortcuts.ts'
import { useTask } from './use-task.ts'

/** A failing run next to its shrunk version: the smallest run found that violates the same property. */
export default function ShrunkBeside({
  player,
  scenario,
}: {
  readonly player: Player
  readonly scenario: Scenario
}) {
  const { result, error } = useTask('shrink', scenario)
  return (
    <main class="beside">
      <section aria-label="The whole run">
        <h2>
          The whole run <small>{result?.from}</small>
        </h2>
        <Diagrams player={player} />
      </section>
      <section aria-label="The shrunk run" class="sheet-pane" aria-busy={!result && !error}>
        {result ? (
          <Shrunk shrunk={result} />
        ) : (
          <p class="moment" role="status">
            <b>{error ? 'Cannot shrink:' : 'Shrinking.'}</b>{' '}
            {error ??
              'Removing nodes, faults and messages for as long as the same property is still violated.'}
          </p>
        )}
      </section>
    </main>
  )
}

function Shrunk({ shrunk }: { readonly shrunk: TaskResult<'shrink'> }) {
  const { run } = useOwned(() => new Session(shrunk))
  useShortcuts(run.player)
  return (
    <>
      <div class="heading" aria-busy={run.isBusy.value}>
        <h2>
          The shrunk run <small>{shrunk.to}</small>
        </h2>
        <a class="link" href={writeAddress(shrunk)}>
          Open it alone
        </a>
      </div>
      {run.isReady.value ? <Diagrams player={run.player} /> : <p>{run.refusal}</p>}
    </>
  )
}

function Diagrams({ player }: { readonly player: Player }) {
  const violated = player.verdicts.value.find(({ status }) => status === 'violated')
  return (
    <>
      <p class="broken">{violated?.detail}</p>
      <Tabs label="Views" tabs={diagramTabs(player)} />
      <Footer player={player} />
    </>
  )
}
