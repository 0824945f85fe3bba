import type { RecordedProtocol } from '@quorate/lab-recorder'
import { useState } from 'preact/hooks'
import { exampleCoin } from '../../example-coin.ts'
import { textOf, withSetting } from '../../setting-texts.ts'
import { catalogue, inWords, listedProtocol } from '../../state/catalogue.ts'
import type { Edits } from '../../state/edits.ts'
import { lazy } from '../../ui/lazy.tsx'
import {
  byzantinePresetsFor,
  type FaultPreset,
  faultPresetsFor,
  faultsText,
  withFaultPreset,
} from './fault-presets.ts'
import { firstSettings } from './light-load.ts'
import { ChoiceWord, NumberWord } from './word.tsx'

const AllSettings = lazy(() => import('./all-settings.tsx'))

/** The scenario as a sentence. Its underlined words are its controls. */
export function Sentence({ edits }: { readonly edits: Edits }) {
  const [isOpen, setOpen] = useState(false)
  const { protocol } = edits.player.recording.value
  return (
    <div class="sentence">
      <ProtocolWord
        name="Protocol"
        hasCoin
        value={textOf(edits.settings.value, 'protocol') ?? ''}
        onChoose={(chosen) =>
          edits.change(firstSettings(chosen, listedProtocol(chosen)?.shape ?? 'none'))
        }
      />
      <WorldWords edits={edits} shape={protocol.shape} byzantine={byzantinePresetsFor(protocol)} />
      <button type="button" class="shown" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        All settings
      </button>
      {isOpen && <AllSettings edits={edits} onClose={() => setOpen(false)} />}
    </div>
  )
}

/** The part of the sentence after its subject: nodes, network, faults and seed. */
export function WorldWords({
  edits,
  shape,
  byzantine = [],
}: {
  readonly edits: Edits
  readonly shape: RecordedProtocol['shape']
  readonly byzantine?: readonly FaultPreset[]
}) {
  const settings = edits.settings.value
  const { nodes, scenario, protocol: recorded } = edits.player.recording.value
  const choose = (name: string) => (text: string) => edits.change(withSetting(settings, name, text))
  const protocol = { ...recorded, name: textOf(settings, 'protocol') ?? '', shape }
  const presetsFor = (count: string) =>
    faultPresetsFor(protocol, Math.min(10_000, Number(count) || 0))
  // The settings come first, so that the words do not change when the recording arrives.
  const nodesText = textOf(settings, 'nodes') ?? String(nodes || '')
  const presets = presetsFor(nodesText)
  const all = [...presets, ...byzantine]
  const preset = faultsText(settings, all)
  // The regions fit only this network and this number of nodes.
  const unplaced = textOf(settings, 'regions')
    ? withSetting(withSetting(settings, 'regions', ''), 'nodes', String(nodes || ''))
    : settings
  const chooseNodes = (text: string) => {
    // Faults refer to nodes, so regenerate them for the new node count.
    const same = presetsFor(text).find((one) => one.text === preset)
    edits.change(withSetting(same ? withFaultPreset(unplaced, same) : unplaced, 'nodes', text))
  }
  const drawn = typeof scenario?.network === 'string' ? scenario.network : ''
  return (
    <>
      <span> on </span>
      {recorded.sizes ? (
        <ChoiceWord name="Nodes" text={nodesText} value={nodesText} onChoose={chooseNodes}>
          {recorded.sizes.map((size) => (
            <option key={size}>{size}</option>
          ))}
        </ChoiceWord>
      ) : (
        <NumberWord name="Nodes" value={nodesText} onChoose={chooseNodes} />
      )}
      <span> nodes over </span>
      <NetworkWord
        value={textOf(settings, 'network') ?? drawn}
        onChoose={(text) => edits.change(withSetting(unplaced, 'network', text))}
      />
      <span>, while </span>
      <ChoiceWord
        name="What goes wrong"
        text={preset}
        value={preset}
        onChoose={(text) => {
          const chosen = all.find((known) => known.text === text)
          if (chosen) edits.change(withFaultPreset(settings, chosen))
        }}
      >
        {all.every(({ text }) => text !== preset) && <option>{preset}</option>}
        {presets.map(({ text }) => (
          <option key={text}>{text}</option>
        ))}
        {byzantine.length > 0 && (
          <optgroup label="A node that lies or attacks">
            {byzantine.map(({ text }) => (
              <option key={text}>{text}</option>
            ))}
          </optgroup>
        )}
      </ChoiceWord>
      <SeedWord value={textOf(settings, 'seed') ?? '1'} onChoose={choose('seed')} />
    </>
  )
}

interface WordProps {
  readonly value: string
  readonly onChoose: (value: string) => void
}

function SeedWord(props: WordProps) {
  return (
    <span title="The seed decides every random choice, such as delays and timeouts. The same seed gives the same run.">
      ;{' '}
      <span class="unbroken">
        random seed <NumberWord name="Random seed" {...props} />.
      </span>{' '}
    </span>
  )
}

/** @param hasCoin whether to offer the example coin, which only the lab's main screen can run */
export function ProtocolWord({
  name,
  value,
  onChoose,
  hasCoin,
}: WordProps & { readonly name: string; readonly hasCoin?: boolean }) {
  const { protocols } = catalogue.value
  return (
    <ChoiceWord name={name} text={titleOf(value) || 'A protocol'} value={value} onChoose={onChoose}>
      {titleOf(value) === value && !listedProtocol(value) && <option>{value}</option>}
      {protocols.map((one) => (
        <option key={one.name} value={one.name}>
          {one.title}
        </option>
      ))}
      {hasCoin && <option value={exampleCoin.name}>{exampleCoin.title}</option>}
      <optgroup label="With a planted bug">
        {listedProtocol(value)?.plantedBugs.map((bug) => {
          const variant = `${value.split('+')[0]}+${bug.name}`
          return (
            <option key={variant} value={variant}>
              {titleOf(variant)}
            </option>
          )
        })}
      </optgroup>
    </ChoiceWord>
  )
}

/** `raft+vote-not-persisted` as `Raft (vote not persisted)`. */
export function titleOf(variant: string): string {
  if (variant === exampleCoin.name) return exampleCoin.title
  const [, bug] = variant.split('+')
  const title = listedProtocol(variant)?.title
  if (!title) return variant
  return bug ? `${title} (${inWords(bug)})` : title
}

const networkWords = new Map([
  ['', 'its default network'],
  ['lan', 'one zone'],
  ['zones', 'three zones'],
  ['wan', 'a wide-area network'],
  ['bitcoin', 'Bitcoin’s network'],
])

function NetworkWord({ value, onChoose }: WordProps) {
  const { networks } = catalogue.value
  const text = networkWords.get(value) ?? 'a custom network'
  return (
    <ChoiceWord name="Network" text={text} value={value} onChoose={onChoose}>
      {networks.every(({ name }) => name !== value) && <option value={value}>{text}</option>}
      {networks.map(({ name, summary }) => (
        <option key={name} value={name}>
          {networkWords.get(name) ?? name}: {summary}
        </option>
      ))}
    </ChoiceWord>
  )
}
