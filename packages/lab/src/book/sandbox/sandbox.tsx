import type { FigureProps } from '../figure.ts'
import '../kit/kit.css'
import { RichText } from '../kit/rich-text.tsx'
import { useNarrow } from '../kit/use-narrow.ts'
import { challenges } from './challenges.ts'
import { Lesson } from './lesson.tsx'
import { allNodes, members, protocolTitles } from './network/actions.ts'
import { NodePanel } from './node-panel.tsx'
import { durationInWords } from './phrases.ts'
import './sandbox.css'
import { NetworkControls, ProtocolSwitch, RunControls } from './sandbox-controls.tsx'
import { useFollowing } from './use-following.ts'
import { useSession } from './use-session.ts'
import { Wires } from './wires.tsx'

/** A network that the reader owns, with three challenges. */
export function Sandbox({ isVisible }: FigureProps) {
  const control = useSession(isVisible)
  const { root, isNarrow } = useNarrow()
  const { session, snapshot, hint } = control
  const { challenge, hasBegun } = session
  const shown = session.offers('stranger') ? allNodes : members
  useFollowing(root, control)
  return (
    <div class={hasBegun ? 'game sandbox has-begun' : 'game sandbox'} ref={root}>
      {session.problem && (
        <p class="sandbox-problem" role="alert">
          {session.problem}
        </p>
      )}
      <header tabIndex={-1}>
        <div class="game-title">
          Challenge {session.run.challenge + 1} of {challenges.length}: {challenge.title}
        </div>
        <p>{challenge.goal}</p>
      </header>
      <p class="sandbox-clock">
        <b>{protocolTitles[snapshot.protocol]}</b>
        <span>{durationInWords(snapshot.elapsedMicros)} passed</span>
      </p>
      <div class="sandbox-network">
        <Wires {...{ snapshot, shown, isNarrow }} />
        {shown.map((id) => (
          <NodePanel key={id} id={id} control={control} />
        ))}
      </div>
      <div class="sandbox-story" aria-live="polite" tabIndex={-1}>
        <p class="game-narration">
          <RichText text={session.narration} />
        </p>
        {challenge.isWon(snapshot) && (
          <p class="sandbox-success">
            <b>It worked.</b> {challenge.success}
          </p>
        )}
        <p class="sandbox-hint">{hint.text}</p>
      </div>
      <NetworkControls control={control} />
      {session.offers('protocols') && <ProtocolSwitch control={control} />}
      {hasBegun && <RunControls control={control} />}
      {session.isSolved && <Lesson control={control} />}
    </div>
  )
}
