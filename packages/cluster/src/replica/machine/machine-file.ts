import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { checkShape } from '@quorate/primitives/json-shape'
import { directoryIdOf } from '@quorate/protocols/members/member-identity'
import { readableIdentity } from '../../members/member-identity.ts'
import { writeFileAtomically } from '../../storage/atomic-file.ts'
import type { InitialFields } from '../../storage/backup-file.ts'
import { isMediaError } from '../../storage/checksummed-file.ts'
import { Disk } from '../../storage/disk.ts'
import type { SavedHash } from './votes.ts'

// The file is JSON. Its last property is the CRC-32 of the JSON without that property, and a line break ends the file.
// Releases up to 0.6 wrote no line break. Only that tells their files apart, because they may have changed the content
// and kept the old checksum.

/** The names of a program's commands, by the version of its machine. */
export type Capabilities = { readonly [version: string]: readonly string[] }

/** See `AnswerRecord`. */
export interface Answers {
  /** Those of the code with which this replica may have answered. */
  readonly fingerprints: readonly number[]
  /** The ids of the members at that time. */
  readonly members: readonly string[]
}

interface Content {
  readonly hashes?: readonly SavedHash[]
  readonly answers?: Answers | undefined
  /** By node: what each member had when it was last reachable. */
  readonly members: { [node: string]: Capabilities }
}

interface StoredContent extends Content {
  /** The id of the data directory, as in the file `member`. */
  readonly directory?: string | undefined
  /** Those of the machine that last ran in the directory. */
  readonly initialFields?: InitialFields | undefined
  readonly commands?: Capabilities | undefined
  readonly checksum?: number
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
    hashes: { type: 'array', items: hashShape },
    members: { type: 'object', additionalProperties: capabilitiesShape },
    initialFields: capabilitiesShape,
    commands: capabilitiesShape,
    answers: {
      type: 'object',
      required: ['fingerprints', 'members'],
      properties: { fingerprints: { type: 'array' }, members: { type: 'array' } },
    },
  },
}

/** What a replica remembers about its machine. It only sharpens checks, so a replica also starts without it. */
export class MachineFile {
  /** What was wrong with the file when it was opened. Its content was then ignored. */
  readonly damage: string | undefined
  /** The next write records these two. Until they are set, they are what the file had. */
  initialFields: InitialFields | undefined
  commands: Capabilities | undefined
  #content: Content = { members: {} }
  /** What the file should hold; undefined if it has never been written. */
  #text: string | undefined
  readonly #path: string
  /** Undefined if the file `member` is damaged, which only a stopped replica's can be. */
  readonly #directoryId: string | undefined
  readonly #disk = new Disk()
  #writing: Promise<unknown> = Promise.resolve()
  #isQueued = false
  #isClosed = false

  constructor(directory: string) {
    this.#path = join(directory, 'machine.json')
    const identity = readableIdentity(directory)
    this.#directoryId = identity && directoryIdOf(identity, identity.self)
    this.#text = readText(this.#path)
    if (this.#text === undefined) return
    const stored = parse(this.#text)
    if (stored === undefined) {
      this.damage = `${this.#path} is damaged`
      return
    }
    const { directory: owner, checksum: _, initialFields, commands, ...content } = stored
    if (owner && this.#directoryId && owner !== this.#directoryId)
      this.damage = `${this.#path} belongs to another data directory`
    else [this.#content, this.initialFields, this.commands] = [content, initialFields, commands]
  }

  /** Call `save` after a change. */
  get members(): Content['members'] {
    return this.#content.members
  }

  /** The property `agreed` of release 0.5 is not among them, since that release had another hash function. */
  get savedHashes(): SavedHash[] {
    return [...(this.#content.hashes ?? [])]
  }

  saveHashes(hashes: readonly SavedHash[]): void {
    this.#content = { hashes, answers: this.answers, members: this.members }
    this.save()
  }

  get answers(): Answers | undefined {
    return this.#content.answers
  }

  saveAnswers(answers: Answers): void {
    this.#content = { ...this.#content, answers }
    this.save()
  }

  /** Resolves once all that was saved so far is on disk. */
  async written(): Promise<void> {
    await this.#writing
  }

  /** Writes in the background. The file is synced, since a power loss and a new release often come together. */
  save(): void {
    if (this.#isQueued || this.#isClosed) return
    this.#isQueued = true
    this.#writing = this.#writing
      .then(async () => {
        this.#isQueued = false
        const { initialFields, commands } = this
        const text = textOf({
          ...this.#content,
          directory: this.#directoryId,
          initialFields,
          commands,
        })
        await writeFileAtomically(this.#disk, this.#path, [Buffer.from(text)])
        this.#text = text
      })
      // The write-ahead log reports a disk that fails.
      .catch(() => {})
  }

  /**
   * Rewrites the file from memory if it has changed on the disk, or if it is still in the form of an earlier release.
   * @returns what was wrong with the file, if it had changed
   */
  scrub(): Promise<string | undefined> {
    const damage = this.#writing
      .then(() => {
        if (this.#isClosed || this.#text === undefined) return undefined
        const isIntact = readText(this.#path) === this.#text
        if (!(isIntact && this.#text.endsWith('\n'))) this.save()
        return isIntact ? undefined : `${this.#path} is damaged`
      })
      // With many clients, file descriptors may run out for a moment. The next pass tries again.
      .catch(() => undefined)
    this.#writing = damage
    return damage
  }

  /** Another replica may use the directory afterwards. */
  async close(): Promise<void> {
    this.#isClosed = true
    await this.written()
  }
}

/** Undefined if the file is missing, and empty if the disk cannot read it. */
function readText(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8')
  } catch (error) {
    if (!isMediaError(error)) throw error
    return (error as NodeJS.ErrnoException).code === 'ENOENT' ? undefined : ''
  }
}

function textOf({ checksum: _, ...content }: StoredContent): string {
  return `${JSON.stringify({ ...content, checksum: crc32(JSON.stringify(content)) })}\n`
}

/** Undefined if the text is damaged. */
function parse(text: string): StoredContent | undefined {
  try {
    const stored = JSON.parse(text)
    checkShape(stored, shape, 'machine.json')
    return text === textOf(stored) || text === JSON.stringify(stored) ? stored : undefined
  } catch {
    return undefined
  }
}
