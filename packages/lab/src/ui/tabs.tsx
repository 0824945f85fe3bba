import { type Signal, useSignal } from '@preact/signals'
import type { ComponentChildren } from 'preact'
import { useId, useRef } from 'preact/hooks'
import { useRoving } from './use-roving.ts'

export interface Tab {
  readonly title: string
  /** How to read the panel, in a few words. */
  readonly legend?: string
  readonly panel: ComponentChildren
}

/**
 * Shows one of several panels: the first, until the user chooses.
 * @param title the title of the chosen tab, if the caller chooses too
 */
export function Tabs({
  label,
  tabs,
  title,
}: {
  readonly label: string
  readonly tabs: readonly Tab[]
  readonly title?: Signal<string>
}) {
  const id = useId()
  const list = useRef<HTMLDivElement>(null)
  const own = useSignal('')
  const chosen = title ?? own
  const shown = tabs.find((tab) => tab.title === chosen.value) ?? tabs[0]
  useRoving(list, '[role=tab]')
  return (
    <>
      <div class="heading tab-row">
        <div class="tabs" role="tablist" aria-label={label} ref={list}>
          {tabs.map((tab) => (
            <button
              key={tab.title}
              type="button"
              role="tab"
              aria-selected={tab === shown}
              aria-controls={id}
              onClick={() => {
                chosen.value = tab.title
              }}
            >
              {tab.title}
            </button>
          ))}
        </div>
        {shown?.legend && <p class="key">{shown.legend}</p>}
      </div>
      <div
        key={shown?.title}
        class="panel"
        role="tabpanel"
        id={id}
        aria-label={shown?.title}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a panel scrolls, also by keyboard
        tabIndex={0}
      >
        {shown?.panel}
      </div>
    </>
  )
}
