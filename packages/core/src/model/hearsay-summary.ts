import type { NodeId } from './identity.ts'

/** What a node was told along one path: for protocols in which nodes tell each other what others have said. */
export interface HearsaySummary {
  /** From the first speaker on: [0, 3] is what 3 says that 0 has said. */
  readonly path: readonly NodeId[]
  /** Undefined where nothing has come. */
  readonly said: string | undefined
  /** What the node takes the last one of the path to have said, by all that it heard. Undefined until it decides. */
  readonly taken: string | undefined
}
