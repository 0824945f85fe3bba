import type { NodeId } from '@quorate/protocol-api'
import type { Value } from '../../kit/values.ts'
import { branches, builderOf, lastEpoch, type Validators, type Vote, you } from './validators.ts'

const named = (branch: Value, epoch: number) =>
  epoch <= 0 ? 'the start' : `{${branch}:${branch}${epoch}}`

export function framedValidator(validators: Validators): NodeId | undefined {
  return Object.values(builderOf).find((id) => validators.offenceOf(id))
}

/** The stake of the reader and one correct validator together, in per cent. */
export function stakePerBranch({ stakes: [yours = 0, theirs = 0] }: Validators) {
  return { stake: yours + theirs, isEnough: 3 * (yours + theirs) >= 200 }
}

/** What the last move has led to. */
export function narration(validators: Validators, move: string): string {
  if (validators.isSlashed(you))
    return 'A block now carries two of your votes that conflict, so **you are slashed**: your votes no longer count. In Ethereum, an attack by a third of the stake costs the whole deposit.'
  if (validators.haveConflict) return conflictText(validators)
  if (move.startsWith('stake')) return stakeText(validators)
  const [, verb, name, source, target] = /^([a-z]*)([AB])(\d?)(\d?)$/.exec(move) ?? []
  const branch = name as Value
  const id = builderOf[branch]
  if (verb === 'forge') return forgeryText(validators, branch)
  if (verb === 'late')
    return `Your {fault:late block} becomes the checkpoint ${named(branch, validators.epochOf(branch))}. Validator ${id} has already voted for the block before it, and does not vote again.`
  if (verb === 'restart') return restartText(validators, branch)
  const result = voteText(validators, branch, Number(source), Number(target))
  const offence = validators.offenceOf(you)
  const cast = offence?.votes.find((vote) => move === `${vote.branch}${vote.source}${vote.target}`)
  if (offence === undefined || cast === undefined) return result
  const isSurrounded = offence.votes.some((vote) => vote.target > cast.target)
  return isSurrounded
    ? `${result} An earlier vote of yours {fault:surrounds} this one.`
    : `${result} Your vote is a {fault:${offence.kind}}.`
}

function voteText(validators: Validators, branch: Value, source: number, target: number): string {
  const [from, to] = [named(branch, source), named(branch, target)]
  const { stake, isEnough } = stakePerBranch(validators)
  const justified = validators.latestJustified(branch)
  if (validators.latestFinalised(branch) === target)
    return `With ${stake}% of the stake, ${to} is justified. {fault:Without the second step}, that already makes it final.`
  if (justified === target && source > 0 && validators.latestFinalised(branch) === source)
    return `With ${stake}% of the stake, ${to} is justified. It comes directly after ${from}, so ${from} is now **finalised**.`
  if (justified === target) {
    const gap = source > 0 ? ` The vote skips an epoch, so it does not finalise ${from}.` : ''
    const advice =
      target < lastEpoch
        ? ` To finalise ${to}, vote from it to the next checkpoint.`
        : ' No epoch is left to finalise it.'
    return `With ${stake}% of the stake, ${to} is **justified**.${gap || advice}`
  }
  if (source !== justified)
    return `Your vote from ${from} does not count. A vote must come from the latest justified checkpoint, which is ${named(branch, justified)}.`
  if (!isEnough)
    return `You and validator ${builderOf[branch]} have only ${stake}% of the stake, so ${to} is not justified.`
  return `The vote of validator ${builderOf[branch]} does not count for ${to}, and your stake alone cannot justify it.`
}

function conflictText(validators: Validators): string {
  const offence = validators.offenceOf(you)
  // A forged vote completes a quorum only when the correct validators together hold two thirds.
  if (offence === undefined)
    return stakePerBranch(validators).isEnough
      ? '**You finalised both {A} and {B}, and broke neither rule.** Your votes are in different epochs, and neither surrounds the other.'
      : `**You finalised both {A} and {B}** with {fault:forged votes}. The evidence points at the correct validators, and not at you.`
  const [outer, inner] = offence.votes
  const span = ({ source, target }: Vote) => `from epoch ${source} to ${target}`
  const proof =
    offence.kind === 'double vote'
      ? `you {fault:voted twice} in epoch ${outer.target}`
      : `your vote ${span(outer)} {fault:surrounds} your vote ${span(inner)}`
  return `You finalised both {A} and {B}, but ${proof}. **Those two signed votes prove that you cheated.**`
}

function stakeText(validators: Validators): string {
  const { stake, isEnough } = stakePerBranch(validators)
  const yours = validators.stakes[you]
  return isEnough
    ? `With ${yours}% of the stake, you can bring both branches to ${stake}%, which is more than two thirds.`
    : `With ${yours}% of the stake, you can bring each branch to only ${stake}%. **Below a third, your votes cannot give both a quorum.**`
}

function forgeryText(validators: Validators, branch: Value): string {
  const epoch = validators.epochOf(branch) - 1
  const id = builderOf[branch]
  const forged = validators.votes.find(
    (vote) => vote.isForged && vote.branch === branch && vote.target === epoch,
  )
  if (forged === undefined)
    return `Validator ${id} checks the signature, and discards your forgery. The epoch ends, and ${named(branch, epoch)} is not justified.`
  const result = validators.justified[branch].has(epoch) ? 'and justifies' : 'for'
  const blame = validators.offenceOf(forged.voter)
    ? ` **Now validator ${forged.voter} appears to have cheated.**`
    : ''
  return `Validator ${id} counts the vote that you {fault:forged} in the name of validator ${forged.voter}, ${result} ${named(branch, epoch)}.${blame}`
}

function restartText(validators: Validators, branch: Value): string {
  const id = builderOf[branch]
  const epoch = validators.epochOf(branch)
  const cast = validators.votes.filter(
    (vote) => vote.voter === id && vote.target === epoch && !vote.isForged,
  )
  return cast.length > 1
    ? `Validator ${id} has {fault:forgotten its vote}, and votes again, now for your block. **That is a double vote, and it can be slashed.**`
    : `Validator ${id} restarts, and signs nothing that differs from its vote in epoch ${epoch}.`
}

export function viewText(validators: Validators, viewer: NodeId): string {
  const branch = branches.find((one) => builderOf[one] === viewer) as Value
  const finalised = validators.latestFinalised(branch)
  const progress =
    finalised > 0 ? `has finalised ${named(branch, finalised)}` : 'has finalised none of it'
  const knowledge = validators.isSlashed(you, [branch])
    ? 'It has seen the proof against you, and no longer counts your votes.'
    : 'It cannot see what you sign on the other side.'
  return `Validator ${viewer} knows only branch {${branch}}, and ${progress}. ${knowledge}`
}
