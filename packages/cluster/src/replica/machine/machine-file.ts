import { readFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { checkShape } from '@quorate/core/base/json-shape'
import { renameWithRetry } from '../../runtime/rename.ts'

/** The names of a program's commands, by the version of its machine. */
export type Capabilities = { readonly [version: string]: readonly string[] }

interface Content {
  /** This replica's state at its last agreement, or at a dispute. A replay must pass through it. */
  agreed?: { readonly commandsRun: number; readonly hash: number }
  /** By node: what each member had when it was last reachable. */
  members: { [node: string]: Capabilities }
}

const integer = { type: 'integer' }
export const capabilitiesShape = {
  type: 'object',
  additionalProperties: { type: 'array', items: { type: 'string' } },
}
const shape = {
  type: 'object',
  required: ['members'],
  properties: {
    agreed: {
      type: 'object',
      required: ['commandsRun', 'hash'],
      properties: { commandsRun: integer, hash: integer },
    },
    members: { type: 'object', additionalProperties: capabilitiesShape },
  },
}

/** What a replica remembers about its machine. It only sharpens checks, so it is not synced, and may be lost. */
export class MachineFile {
  readonly content: Content = { members: {} }
  readonly #path: string
  #writing: Promise<void> = Promise.resolve()
  #isQueued = false

  constructor(directory: string) {
    this.#path = join(directory, 'machine.json')
    try {
      const content = JSON.parse(readFileSync(this.#path, 'utf8'))
      checkShape(content, shape, this.#path)
      this.content = content
    } catch {
      // It is missing, or a power cut has left half of it.
    }
  }

  save(): Promise<void> {
    if (this.#isQueued) return this.#writing
    this.#isQueued = true
    this.#writing = this.#writing
      .then(async () => {
        this.#isQueued = false
        await writeFile(`${this.#path}.new`, JSON.stringify(this.content))
        await renameWithRetry(`${this.#path}.new`, this.#path)
      })
      // The write-ahead log reports a disk that fails.
      .catch(() => {})
    return this.#writing
  }
}
