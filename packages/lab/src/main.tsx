import { render } from 'preact'
import { App } from './app.tsx'
import { loadCatalogue } from './state/catalogue.ts'
import { followAddress, openFile } from './state/navigation.ts'
import { loadPageToken } from './state/page-token.ts'
import { showError } from './ui/notice.ts'

const follow = () => void followAddress().catch(showError)

window.addEventListener('hashchange', follow)
document.addEventListener('dragover', (event) => event.preventDefault())
document.addEventListener('drop', (event) => {
  event.preventDefault()
  const file = event.dataTransfer?.files[0]
  if (file) void openFile(file)
})

loadPageToken()
loadCatalogue().catch(showError)
follow()
// Removes the loading message of lab.html.
document.body.replaceChildren()
render(<App />, document.body)
