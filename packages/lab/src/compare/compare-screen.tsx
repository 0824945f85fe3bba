import { ActionBar } from '../page/action-bar.tsx'
import { UndoRedo } from '../page/fault-list.tsx'
import { LoadingScreen } from '../page/loading-screen.tsx'
import { Moment } from '../page/moment.tsx'
import { Ring } from '../page/network/ring.tsx'
import { ProtocolWord, WorldWords } from '../page/scenario/sentence.tsx'
import { Scrubber } from '../page/scrubber.tsx'
import { Simulating } from '../page/simulating.tsx'
import { Top } from '../page/top.tsx'
import { Transport } from '../page/transport.tsx'
import { useShortcuts } from '../page/use-shortcuts.ts'
import { withSetting } from '../setting-texts.ts'
import { catalogue } from '../state/catalogue.ts'
import { type PageAddress, writeAddress } from '../state/page-address.ts'
import { useOwned } from '../ui/use-owned.ts'
import { isNarrow } from '../ui/viewport.ts'
import './compare.css'
import { comparedIn, firstComparison, maxCompared, minCompared } from './compared-settings.ts'
import { type Column, Comparison } from './comparison.ts'
import { Growth } from './growth.tsx'
import { ResultNotes, Results } from './results.tsx'

/** Two to four protocols side by side, under the same network, faults and seed. */
export default function CompareScreen({ address }: { readonly address: PageAddress }) {
  const given = comparedIn(address.settings)[0] ? address : { settings: firstComparison }
  const { length } = comparedIn(given.settings)
  if (length >= minCompared && length <= maxCompared)
    return catalogue.value.protocols.length > 0 ? (
      <SideBySide address={given} />
    ) : (
      <LoadingScreen screen="Compare" />
    )
  return (
    <>
      <Top screen="Compare" />
      <main>
        <p class="note-row refused" role="alert">
          Name two to four protocols, such as compare=raft,pbft. The address names {length}.
        </p>
      </main>
    </>
  )
}

function SideBySide({ address }: { readonly address: PageAddress }) {
  const comparison = useOwned(() => new Comparison(address))
  const { edits, player, injector } = comparison
  const columns = comparison.columns.value
  const names = columns.map(({ protocol }) => protocol)
  const next = ['raft', 'pbft', 'nakamoto', 'hotstuff'].find((name) => !names.includes(name))
  useShortcuts(player, edits)
  const sentence = (
    <div class="sentence">
      Each
      <WorldWords edits={edits} shape="log" />
      {next && names.length < maxCompared && (
        <button type="button" class="shown" onClick={() => compare(comparison, [...names, next])}>
          Add a protocol
        </button>
      )}
    </div>
  )
  return (
    <>
      <Top screen="Compare" address={() => edits.address}>
        {!isNarrow.value && sentence}
      </Top>
      <main class="compare">
        {isNarrow.value && sentence}
        <div class="compared">
          {columns.map((column, index) => (
            <OneProtocol key={column.run} comparison={comparison} column={column} index={index} />
          ))}
        </div>
        <div class="totals">
          <Results columns={columns} />
          <Growth columns={columns} />
        </div>
        <ResultNotes
          columns={columns}
          onRunFor={(seconds) => change(comparison, 'for', `${seconds}s`)}
        />
      </main>
      <footer class={player.isTimed.value ? undefined : 'waiting'}>
        <div class="controls shared">
          <Transport player={player} />
          <div class="heading">
            <ActionBar injector={injector} prompt="Pick a node. A fault applies to every run." />
            <UndoRedo edits={edits} />
          </div>
        </div>
      </footer>
    </>
  )
}

function compare(comparison: Comparison, names: readonly string[]): void {
  change(comparison, 'compare', names.join())
}

/** Changes one setting of all runs, and keeps the cursor. */
function change({ edits }: Comparison, name: string, text: string): void {
  const { settings, atMicros } = edits.address
  edits.change(withSetting(settings, name, text), atMicros)
}

function OneProtocol({
  comparison,
  column,
  index,
}: {
  readonly comparison: Comparison
  readonly column: Column
  readonly index: number
}) {
  const { protocol, run, settings } = column
  const names = comparedIn(comparison.edits.settings.value)
  const refusal = run.refusal.value
  return (
    <section
      aria-label={`Run ${index + 1}`}
      aria-busy={!refusal && (run.isBusy.value || !run.outcome.value)}
    >
      <div class="heading">
        <div class="name">
          <ProtocolWord
            name={`Protocol ${index + 1}`}
            value={protocol}
            onChoose={(chosen) => compare(comparison, names.with(index, chosen))}
          />
        </div>
        <button
          type="button"
          class="link"
          onClick={() => location.assign(writeAddress({ ...comparison.edits.address, settings }))}
        >
          Open in the lab
        </button>
        {names.length > minCompared && (
          <button
            type="button"
            class="link"
            onClick={() => compare(comparison, names.toSpliced(index, 1))}
          >
            Remove
          </button>
        )}
      </div>
      {refusal ? (
        <p class="broken" role="alert">
          Cannot run: {refusal}
        </p>
      ) : (
        <>
          <Moment player={run.player} />
          <Ring player={run.player} injector={comparison.injector} />
          <Scrubber player={comparison.player} shown={run.player} />
          <Simulating run={run} />
        </>
      )}
    </section>
  )
}
