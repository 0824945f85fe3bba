/**
 * A lesson: one idea, a question that a real run answers, and a claim that the checkers confirm. In its
 * texts, `*x*` marks emphasis and `` `x` `` marks code.
 */
export interface Lesson {
  /** Its name in the page's address: `#learn=raft`. */
  readonly name: string
  /** What it is about, in a word or two. */
  readonly subject: string
  readonly title: string
  /** The idea, by paragraphs. */
  readonly idea: readonly string[]
  readonly scene: Scene
  readonly question: Question
  readonly claim: Claim
  /** The page of the guide that says more. */
  readonly page: string
}

/** A run, and the moments of it that the lesson is about. */
export interface Scene {
  /** As in the page's address, after `#`. */
  readonly scenario: string
  /** The reader is asked here. */
  readonly askSeconds: number
  /** The run has answered by here. */
  readonly answerSeconds: number
}

export interface Question {
  readonly text: string
  readonly choices: readonly string[]
  /** One of the choices. */
  readonly answer: string
  /** Why, once the reader has seen it. */
  readonly because: string
  /** The label of the button that continues the run: `Heal and see`. */
  readonly action: string
}

/** What is always true, and how that was checked. */
export interface Claim {
  readonly text: string
  readonly checks: readonly Check[]
}

export type Check =
  /** Model-checks one of a protocol's worlds, and expects no violation. */
  | {
      readonly kind: 'every-order'
      readonly protocol: string
      /** One of the protocol's own worlds. */
      readonly world: string
      /** What was tried, in a sentence. */
      readonly text: string
    }
  /** Simulates one run, and expects this verdict. */
  | {
      readonly kind: 'run'
      readonly scenario: string
      readonly verdict: 'held' | 'violated' | 'inconclusive'
      /** The property that is violated, or cannot be shown. */
      readonly property?: string
      readonly text: string
    }
