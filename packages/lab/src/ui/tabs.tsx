import type { ComponentChildren } from 'preact'
import { useId, useRef, useState } from 'preact/hooks'
import { useRoving } from './use-roving.ts'

export interface Tab {
  readonly title: string
  /** How to read the panel, in a few words. */
  readonly legend?: string
  readonly panel: ComponentChildren
}

/** Shows one of several panels: the first, until the user chooses. */
export function Tabs({ label, tabs }: { readonly label: string; readonly tabs: readonly Tab[] }) {
  const id = useId()
  const list = useRef<HTMLDivElement>(null)
  const [chosen, choose] = useState('')
  const shown = tabs.find(({ title }) => title === chosen) ?? tabs[0]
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
              onClick={() => choose(tab.title)}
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
