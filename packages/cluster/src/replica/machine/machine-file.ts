import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { checkShape } from '@quorate/core/base/json-shape'
import { writeFileAtomically } from '../../storage/atomic-file.ts'
import { Disk } from '../../storage/disk.ts'
import type { SavedHash } from './divergence-detector.ts'

/** The names of a program's commands, by the version of its machine. */
export type Capabilities = { readonly [version: string]: readonly string[] }

interface Content {
  /** The only hash that release 0.5 saved. */
  readonly agreed?: Omit<SavedHash, 'kind'>
  readonly hashes?: readonly SavedHash[]
  /** By node: what each member had when it was last reachable. */
  readonly members: { [node: string]: Capabilities }
}

const integer = { type: 'integer' }
export const capabilitiesShape = {
  type: 'object',
  additionalProperties: { type: 'array', items: { type: 'string' } },
}
const hashShape = {
  type: 'object',
  required: ['commandsRun', 'hash'],
  properties: { commandsRun: integer, hash: integer },
}
const shape = {
  type: 'object',
  required: ['members'],
  properties: {
    agreed: hashShape,
    hashes: { type: 'array', items: hashShape },
    members: { type: 'object', additionalProperties: capabilitiesShape },
  },
}

/** What a replica remembers about its machine. It only sharpens checks, so a replica also starts without it. */
export class MachineFile {
  #content: Content = { members: {} }
  readonly #path: string
  readonly #disk = new Disk()
  #writing: Promise<unknown> = Promise.resolve()
  #isQueued = false
  #isClosed = false

  constructor(directory: string) {
    this.#path = join(directory, 'machine.json')
    try {
      const content = JSON.parse(readFileSync(this.#path, 'utf8'))
      checkShape(content, shape, this.#path)
      this.#content = content
    } catch {
      // It is missing or damaged.
    }
  }

  /** Call `save` after a change. */
  get members(): Content['members'] {
    return this.#content.members
  }

  get savedHashes(): SavedHash[] {
    const { agreed, hashes = [] } = this.#content
    // A hash of the initial state would keep a later release from adding a machine.
    return agreed?.commandsRun ? [...hashes, { ...agreed, kind: 'v1' }] : [...hashes]
  }

  saveHashes(hashes: readonly SavedHash[]): void {
    this.#content = { hashes, members: this.members }
    this.save()
  }

  /** Writes in the background. The file is synced, since a power loss and a new release often come together. */
  save(): void {
    if (this.#isQueued || this.#isClosed) return
    this.#isQueued = true
    this.#writing = this.#writing
      .then(() => {
        this.#isQueued = false
        const bytes = Buffer.from(JSON.stringify(this.#content))
        return writeFileAtomically(this.#disk, this.#path, [bytes])
      })
      // The write-ahead log reports a disk that fails.
      .catch(() => {})
  }

  /** Another replica may use the directory afterwards. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.#writing
  }
}
