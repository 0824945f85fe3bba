import { signal } from '@preact/signals'
import type { RecordedProtocol } from '@quorate/lab-recorder'

/** The protocols and networks that can be run. */
export interface Catalogue {
  readonly protocols: readonly ListedProtocol[]
  readonly networks: readonly { readonly name: string; readonly summary: string }[]
}

interface ListedProtocol {
  readonly name: string
  readonly title: string
  readonly summary: string
  readonly shape: RecordedProtocol['shape']
  /** What it tolerates, with the bound as the paper writes it, if there is a sharp one. */
  readonly tolerates: string
  readonly synchrony: string
  readonly finality: string
  readonly paper: string
  readonly attacks: readonly { readonly name: string; readonly what: string }[]
  readonly plantedBugs: readonly {
    readonly name: string
    readonly bug: string
    readonly breaks: readonly string[]
  }[]
}

/** Empty until it is loaded. */
export const catalogue = signal<Catalogue>({ protocols: [], networks: [] })

export async function loadCatalogue(): Promise<void> {
  catalogue.value = await (await fetch('catalogue.json')).json()
}

/** @param variant `raft`, or with a planted bug: `raft+vote-not-persisted` */
export function listedProtocol(variant: string): ListedProtocol | undefined {
  const [name] = variant.split('+')
  return catalogue.value.protocols.find((protocol) => protocol.name === name)
}

/** A planted bug or an attack as words: `vote not persisted`. */
export function inWords(name: string): string {
  return name.replaceAll('-', ' ')
}
