import './book.css'
import { enhanceQuestion } from './questions.ts'
import { runPrefix } from './sandbox/link-prefix.ts'

/** A figure starts to load when it is this near the screen. */
const loadingMargin = '400px'

const nearby = new IntersectionObserver(
  (entries) => {
    for (const { target, isIntersecting } of entries) {
      if (!isIntersecting) continue
      nearby.unobserve(target)
      void load(target as HTMLElement)
    }
  },
  { rootMargin: loadingMargin },
)

for (const question of document.querySelectorAll<HTMLElement>('.question'))
  enhanceQuestion(question)
for (const [index, figure] of document.querySelectorAll<HTMLElement>('.live-figure').entries()) {
  // A figure has no controls until it has loaded, so the Tab key would skip it.
  figure.tabIndex = 0
  // The first figure loads while the reader reads, unless a question still hides it.
  if (index === 0 && figure.offsetParent !== null) void load(figure)
  else nearby.observe(figure)
}

showLinkedRun()
addEventListener('hashchange', showLinkedRun)

/** In the introduction as one file, the sandbox is far down the page, and loads only when it comes into view. */
function showLinkedRun(): void {
  if (runPrefix.test(location.hash) && !document.querySelector('.site-sandbox'))
    document.querySelector('#figure-scene-strangers')?.scrollIntoView({ behavior: 'instant' })
}

async function load(figure: HTMLElement): Promise<void> {
  const { showFigure } = await import('./show-figure.tsx')
  await showFigure(figure)
  figure.tabIndex = -1
}
