import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { openFile } from '../state/navigation.ts'
import { isEmbedded, type PageAddress, writeAddress } from '../state/page-address.ts'
import type { Run } from '../state/run.ts'
import { lazy } from '../ui/lazy.tsx'
import { notice } from '../ui/notice.ts'

const ShareDialog = lazy(() => import('./share/share-dialog.tsx'))

const links = {
  Lab: '#',
  Compare: '#compare',
  Map: '#map',
  Sandbox: 'sandbox.html',
  Book: 'book/index.html',
  Manual: 'manual/index.html',
} as const

export type Screen = keyof typeof links

interface Props {
  readonly screen: Screen
  /** The address that Share copies. Omitted if the screen has no address. */
  readonly address?: (() => PageAddress) | undefined
  /** The run that Share saves as a file. */
  readonly run?: Run | undefined
  readonly children?: ComponentChildren
}

/** The top row of a screen, with the menu. An embedded lab has a link to the full lab in its place. */
export function Top({ screen, address, run, children }: Props) {
  const openFullLab = () =>
    open(location.pathname + (address ? writeAddress(address()) : ''), '_blank', 'noopener')
  if (isEmbedded)
    return (
      <BareTop action="Open the full lab" onPress={openFullLab}>
        {children}
      </BareTop>
    )
  return (
    <Header>
      <div class="subject">{children}</div>
      <nav aria-label="Screens">
        {Object.entries(links).map(([name, href]) => (
          <a key={name} href={href} aria-current={name === screen ? 'page' : undefined}>
            {name}
          </a>
        ))}
        <OpenButton />
      </nav>
      {(address || run) && <Share address={address} run={run} />}
    </Header>
  )
}

/** A top row with one button in place of the menu. */
export function BareTop({
  action,
  onPress,
  children,
}: {
  readonly action: string
  readonly onPress: () => void
  readonly children?: ComponentChildren
}) {
  return (
    <Header>
      <div class="subject">{children}</div>
      <button type="button" class="link" onClick={onPress}>
        {action}
      </button>
    </Header>
  )
}

/** The logo, the rest of the top row, and the notice below it. */
function Header({ children }: { readonly children: ComponentChildren }) {
  const { text, isError } = notice.value ?? {}
  return (
    <header>
      <div class={isEmbedded ? 'top embedded' : 'top'}>
        <h1>
          <a href="index.html" target={isEmbedded ? '_blank' : undefined}>
            <svg aria-hidden="true" class="logo" viewBox="0 0 20 20">
              <circle cx="10" cy="10" r="7.5" />
              <path d="M10 2.5a7.5 7.5 0 1 1-7.5 7.5" />
            </svg>
            <span>Quorate</span>
          </a>
        </h1>
        {children}
      </div>
      {text && (
        <div class={isError ? 'note-row refused' : 'note-row'} aria-busy={!isError}>
          <p role={isError ? 'alert' : 'status'}>{text}</p>
          <button
            type="button"
            class="link"
            onClick={() => {
              notice.value = undefined
            }}
          >
            Dismiss
          </button>
        </div>
      )}
    </header>
  )
}

function Share({ address, run }: Pick<Props, 'address' | 'run'>) {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button
        type="button"
        class="primary share"
        aria-haspopup="dialog"
        onClick={() => {
          run?.player.pause()
          if (address) history.replaceState(null, '', writeAddress(address()))
          setOpen(true)
        }}
      >
        Share
      </button>
      {isOpen && (
        <ShareDialog hasLink={address !== undefined} run={run} onClose={() => setOpen(false)} />
      )}
    </>
  )
}

export function OpenButton() {
  return (
    <label class="open-file">
      Open
      <input
        type="file"
        aria-label="Open a trace, scenario, counterexample or history"
        onChange={({ currentTarget: input }) => {
          const file = input.files?.[0]
          if (file) void openFile(file)
          // Allows the user to choose the same file again, after changing it.
          input.value = ''
        }}
      />
    </label>
  )
}
