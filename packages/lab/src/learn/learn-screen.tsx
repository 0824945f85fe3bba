import { Footer } from '../page/footer.tsx'
import { diagramTabs } from '../page/run-views.tsx'
import { Scene } from '../page/scene.tsx'
import { Top } from '../page/top.tsx'
import { useShortcuts } from '../page/use-shortcuts.ts'
import { settingsOf, textOf } from '../setting-texts.ts'
import { type PageAddress, writeAddress } from '../state/page-address.ts'
import { Session } from '../state/session.ts'
import { Tabs } from '../ui/tabs.tsx'
import { useOwned } from '../ui/use-owned.ts'
import { ClaimCheck } from './claim-check.tsx'
import { Contents } from './contents.tsx'
import type { Lesson } from './lesson.ts'
import { lessons } from './lessons.ts'
import { Prediction } from './prediction.tsx'
import { Prose } from './prose.tsx'

export default function LearnScreen({ address }: { readonly address: PageAddress }) {
  const wanted = textOf(address.settings, 'learn')
  const lesson = lessons.find(({ name }) => name === wanted)
  if (!lesson) return <Contents missing={wanted} />
  return (
    <>
      <Top screen="Learn" address={() => address}>
        <p class="sentence">
          Lesson {lessons.indexOf(lesson) + 1} of {lessons.length}: <b>{lesson.subject}</b>
        </p>
      </Top>
      <LessonPage lesson={lesson} />
    </>
  )
}

/** The idea, the scene and the question, in the order in which a phone shows them. */
function LessonPage({ lesson }: { readonly lesson: Lesson }) {
  const { title, idea, scene, question, claim, page } = lesson
  const settings = settingsOf(scene.scenario)
  const askMicros = Math.round(scene.askSeconds * 1e6)
  const session = useOwned(() => new Session({ settings, atMicros: askMicros }))
  const { run, edits } = session
  const reset = () => edits.change(settings, askMicros)
  const showAnswer = async () => {
    // The question is about the original scene, so discard the reader's changes.
    reset()
    await run.windowReady()
    run.player.playTo(
      Math.min(Math.round(scene.answerSeconds * 1e6), run.player.endMicros.peek()),
      5,
    )
  }
  const next = lessons[lessons.indexOf(lesson) + 1]
  return (
    <main class="lesson" aria-busy={run.isBusy.value}>
      <article class="essay idea">
        <Numbers lesson={lesson} />
        <h2>{title}</h2>
        {idea.map((text) => (
          <p key={text}>
            <Prose text={text} />
          </p>
        ))}
      </article>
      <Stage session={session} onReset={reset} />
      <article class="essay question">
        <Prediction question={question} onAnswer={() => void showAnswer()} />
        <ClaimCheck claim={claim} />
        <div class="onward">
          <small>
            More in the guide: <code>docs/{page}</code>
          </small>
          <a class="link" href={next ? `#learn=${next.name}` : '#learn'}>
            Next: <b>{next?.subject ?? 'the challenges'}</b>
          </a>
        </div>
      </article>
    </main>
  )
}

function Numbers({ lesson }: { readonly lesson: Lesson }) {
  return (
    <nav class="numbers" aria-label="Lessons">
      {lessons.map(({ name, subject }, index) => (
        <a
          key={name}
          href={`#learn=${name}`}
          title={subject}
          aria-current={name === lesson.name ? 'page' : undefined}
        >
          {index + 1}
        </a>
      ))}
    </nav>
  )
}

function Stage({
  session: { run, edits, injector },
  onReset,
}: {
  readonly session: Session
  readonly onReset: () => void
}) {
  const { player } = run
  useShortcuts(player, edits)
  return (
    <section class="stage sheet-pane" aria-label="Scene">
      <p class="stage-links">
        <button type="button" class="link" onClick={onReset}>
          Reset
        </button>
        <button
          type="button"
          class="link"
          onClick={() => location.assign(writeAddress(edits.address))}
        >
          Open in the lab
        </button>
      </p>
      {run.refusal.value && (
        <p class="broken" role="alert">
          {run.refusal}
        </p>
      )}
      {run.isReady.value && (
        <>
          <Tabs
            label="Views"
            tabs={[
              { title: 'Network', panel: <Scene player={player} injector={injector} /> },
              ...diagramTabs(player),
            ]}
          />
          <Footer player={player} />
        </>
      )}
    </section>
  )
}
