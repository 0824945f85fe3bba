import type { Scenario } from '@quorate/core/experiments'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { familyOf } from '../families/families.ts'
import { Footer } from './footer.tsx'
import type { Hand } from './hand/hand.ts'
import { Struck } from './hand/struck.tsx'
import { lazy } from './lazy.tsx'
import type { Player } from './player.ts'
import type { Run } from './run.ts'
import { Scene } from './scene.tsx'
import { StepDetails } from './step-details.tsx'
import { type Tab, Tabs } from './tabs.tsx'
import { SpaceTime } from './time/space-time.tsx'
import { useShortcuts } from './use-shortcuts.ts'
import { VerdictStrip } from './verdict-strip.tsx'
import { isNarrow } from './viewport.ts'

const Events = lazy(() => import('./events.tsx'))
const ShrunkBeside = lazy(() => import('./shrunk-beside.tsx'))

interface Props {
  readonly run: Run
  /** Omitted if the run is read-only. */
  readonly hand?: Hand
  /** On a phone the scenario has no room in the top row, and gets a tab. */
  readonly sentence?: ComponentChildren
  /** Notes under the verdict. */
  readonly children?: ComponentChildren
}

/** One run, one cursor, and every view of it. */
export function RunViews(props: Props) {
  const { run, hand, children } = props
  const { player } = run
  const [shrunk, setShrunk] = useState<Scenario | undefined>(undefined)
  const scenario = run.outcome.value?.report.scenario
  const isBeside = scenario !== undefined && shrunk === scenario
  const Columns = isNarrow.value ? OneColumn : ThreeColumns
  useShortcuts(player, hand?.edits)
  return (
    <>
      <VerdictStrip run={run}>
        {scenario && (
          <button
            type="button"
            class="link"
            onClick={() => setShrunk(isBeside ? undefined : scenario)}
          >
            {isBeside ? 'Close the shrunk run' : 'Shrink it'}
          </button>
        )}
      </VerdictStrip>
      {children}
      {isBeside ? (
        <ShrunkBeside player={player} scenario={scenario} />
      ) : run.isReady.value ? (
        <Columns {...props} />
      ) : (
        <main class="unready">
          {isNarrow.value && run.refusal.value !== undefined && props.sentence}
        </main>
      )}
      {run.isReady.value && !isBeside && <Footer player={player} />}
    </>
  )
}

function ThreeColumns({ run: { player }, hand }: Props) {
  return (
    <main class="columns">
      <div class="scene">
        <Scene player={player} hand={hand} />
      </div>
      <div class="middle">
        <Tabs label="The run" tabs={diagramTabs(player)} />
      </div>
      <div class="drawer">
        <StepDetails player={player} />
        {hand && <Struck hand={hand} />}
      </div>
    </main>
  )
}

function OneColumn({ run: { player }, hand, sentence }: Props) {
  const setup = hand && (
    <>
      {sentence}
      <Struck hand={hand} />
    </>
  )
  return (
    <main class="column">
      <Tabs
        label="Views"
        tabs={[
          {
            title: player.film.value.nodes > 0 ? 'Network' : 'Verdict',
            panel: <Scene player={player} hand={hand} />,
          },
          ...diagramTabs(player),
          { title: 'Step', panel: <StepDetails player={player} /> },
          ...(setup ? [{ title: 'Setup', panel: setup }] : []),
        ]}
      />
    </main>
  )
}

/** The diagram tabs of a run. The protocol's own view comes first. */
export function diagramTabs(player: Player): Tab[] {
  const film = player.film.value
  const family = familyOf(film)
  const time = {
    title: isNarrow.value ? 'Time' : 'Space-time',
    legend: 'bold: the causes of the chosen step',
    panel: <SpaceTime player={player} />,
  }
  return [
    ...(family ? [{ title: family.title, panel: <family.View reel={player.reel} /> }] : []),
    ...(film.nodes > 0 ? [time] : []),
    { title: 'Events', panel: <Events player={player} /> },
  ]
}
