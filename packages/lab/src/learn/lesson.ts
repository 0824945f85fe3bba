import type { Check } from '../worker/check-claim.ts'

/**
 * A lesson: one idea, a question that a real run answers, and a claim that the checkers confirm. In its
 * texts, `*x*` marks emphasis and `` `x` `` marks code.
 */
export interface Lesson {
  /** Its name in the page's address: `#learn=raft`. */
  readonly name: string
  /** The topic, in a word or two. */
  readonly subject: string
  readonly title: string
  /** The idea, by paragraphs. */
  readonly idea: readonly string[]
  readonly scene: Scene
  readonly question: Question
  readonly claim: Claim
  /** The guide page with more detail. */
  readonly page: string
}

/** A run, and the moments of it that the lesson is about. */
export interface Scene {
  /** As in the page's address, after `#`. */
  readonly scenario: string
  /** The point at which the question is shown. */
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

/** The general claim, and how it was checked. */
export interface Claim {
  readonly text: string
  readonly checks: readonly Check[]
}
