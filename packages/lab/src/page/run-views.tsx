import type { Scenario } from '@quorate/simulator/experiments'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { FaultInjector } from '../state/fault-injector.ts'
import { explanationTab, type Run } from '../state/run.ts'
import { lazy } from '../ui/lazy.tsx'
import { type Tab, Tabs } from '../ui/tabs.tsx'
import { isNarrow } from '../ui/viewport.ts'
import { diagramTabs } from './diagram-tabs.tsx'
import { FaultList } from './fault-list.tsx'
import { Footer } from './footer.tsx'
import { Scene } from './scene.tsx'
import { Simulating } from './simulating.tsx'
import { StepDetails } from './step/step-details.tsx'
import { useShortcuts } from './use-shortcuts.ts'
import { VerdictStrip } from './verdict-strip.tsx'

const ClientsAndMonitors = lazy(() => import('./fields/clients-and-monitors.tsx'))
const ExplanationPanel = lazy(() => import('./explanation/explanation-panel.tsx'))
const ShrunkBeside = lazy(() => import('./shrunk-beside.tsx'))

interface Props {
  readonly run: Run
  /** Omitted if the run is read-only. */
  readonly injector?: FaultInjector
  /** On a phone the scenario and Open have no room in the top row, and get a tab. */
  readonly sentence?: ComponentChildren
  /** Notes under the verdict. */
  readonly children?: ComponentChildren
}

/** One run, one cursor, and every view of it. */
export function RunViews(props: Props) {
  const { run, injector, children } = props
  const { player } = run
  const [shrunk, setShrunk] = useState<Scenario | undefined>(undefined)
  const scenario = run.outcome.value?.report.scenario
  const isBeside = scenario !== undefined && shrunk === scenario
  const Columns = isNarrow.value ? OneColumn : ThreeColumns
  useShortcuts(player, injector?.edits)
  return (
    <>
      <VerdictStrip run={run}>
        {run.isExplainable.value && (
          <button
            type="button"
            class="link"
            onClick={() => {
              setShrunk(undefined)
              run.tab.value = explanationTab
            }}
          >
            Explain it
          </button>
        )}
        {scenario && injector && (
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
        <main class="unready" aria-busy={run.isBusy.value}>
          {isNarrow.value && run.refusal.value !== undefined && props.sentence}
          <Simulating run={run} />
        </main>
      )}
      {run.isReady.value && !isBeside && <Footer player={player} />}
    </>
  )
}

function explanationTabs(run: Run): Tab[] {
  if (!run.isExplainable.value) return []
  const legend = 'press a step to go there'
  return [{ title: explanationTab, legend, panel: <ExplanationPanel run={run} /> }]
}

function ThreeColumns({ run, injector }: Props) {
  const { player } = run
  const { fields } = player.recording.value
  return (
    <main class="columns">
      <div class="scene">
        <Scene player={player} injector={injector} />
      </div>
      <div class="middle">
        <Tabs
          label="The run"
          tabs={[...diagramTabs(player), ...explanationTabs(run)]}
          title={run.tab}
        />
      </div>
      <div class="drawer">
        <StepDetails player={player} />
        {fields && <ClientsAndMonitors player={player} fields={fields} />}
        {injector && <FaultList injector={injector} />}
      </div>
      <Simulating run={run} />
    </main>
  )
}

function OneColumn({ run, injector, sentence }: Props) {
  const { player } = run
  const { fields } = player.recording.value
  const setup = injector && (
    <>
      {sentence}
      <FaultList injector={injector} />
    </>
  )
  return (
    <main class="column">
      <Tabs
        label="Views"
        title={run.tab}
        tabs={[
          {
            title: player.recording.value.nodes > 0 ? 'Network' : 'Verdict',
            panel: (
              <>
                <Scene player={player} injector={injector} />
                {fields && <ClientsAndMonitors player={player} fields={fields} />}
              </>
            ),
          },
          ...explanationTabs(run),
          ...diagramTabs(player),
          { title: 'Step', panel: <StepDetails player={player} /> },
          ...(setup ? [{ title: 'Setup', panel: setup }] : []),
        ]}
      />
      <Simulating run={run} />
    </main>
  )
}
