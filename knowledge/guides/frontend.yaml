- id: react-start
  title: Start a React app with Vite and tests
  goal: A React app with hot reload, tests that need no browser, and a static build.
  also: [new React project from scratch, set up a single-page application, Vite with React and TypeScript]
  for: { react: '>=19' }
  tags: [react, vite, frontend]
  fits: An application behind a login or an internal tool. Pages that search engines must index need server-side rendering.
  steps:
    - do: Create it with `npm create vite@latest my-app -- --template react-ts`, or install `react`, `react-dom`, `vite` and `@vitejs/plugin-react` yourself.
      files: [package.json, vite.config.ts]
      check: { dep: react-dom }
    - do: Render the `App` component into the `#root` element of index.html.
      files: [index.html, src/main.tsx]
      check: { js: 'createRoot\(' }
    - do: Install `vitest`, `jsdom` and `@testing-library/react`, and set `test.environment` to jsdom in vite.config.ts, with `defineConfig` from `vitest/config`.
      files: [package.json, vite.config.ts]
      check: { npm: 'jsdom":' }
    - do: Write a test that renders `App` and finds something by its role or text. Set the `test` script to `vitest run`.
      why: A test that queries the page the way users see it survives markup changes.
      files: [src/App.test.tsx]
      check: { js: 'from .@testing-library/react', run: npm test }
    - do: Build with `npm run build`, and check the result with `npx vite preview`.
      files: [package.json]
      check: { in: package.json, text: 'vite build', run: npm run build }
      beware: ['If the app is not served from the site root, set `base`.']
  done: [npm test passes, npm run build writes dist]
  instead: { Next.js or React Router as a framework: pages must be rendered on the server }

- id: react-router
  title: Add pages and navigation to a React app
  goal: Each page has a URL that can be opened, shared and reached with the back button.
  also: [client-side routing, URLs for views, React Router setup, split an app into routes]
  for: { react: '>=18', react-router: '>=7' }
  tags: [react, routing, navigation]
  steps:
    - do: Install `react-router`, or `react-router@7` with React older than 19.2.7.
      files: [package.json]
      check: { npm: '"react-router(-dom)?":' }
    - do: Define the routes with `createBrowserRouter`, with a layout route that has an `<Outlet />` and a catch-all route for unknown URLs.
      files: [src/routes.tsx]
      check: { js: 'createBrowserRouter\(|<Routes' }
    - do: Use `<Link>` for navigation, and keep filters and pagination in the URL with `useSearchParams`.
      why: State in the URL survives a reload and can be shared.
      files: [src]
      check: { js: '<(Nav)?Link( |$)', with: 'react-router' }
    - do: Make the web server serve index.html for unknown paths.
      files: [nginx.conf]
      check: { any: 'try_files|historyApiFallback|"rewrites"|/index\.html +200' }
      beware: ['Without this, reloading any page except the home page returns 404.']
    - do: Test with `createMemoryRouter` that a URL renders its page.
      files: [src]
      check: { js: 'createMemoryRouter\(|MemoryRouter', run: npm test }
  done: [Every page survives a reload, An unknown URL shows a not-found page]

- id: react-dark-mode
  title: Add dark mode to a React app
  goal: The app follows the system color scheme, and a switch overrides it permanently.
  also: [dark theme, light and dark colours, theme switcher]
  for: { react: '>=18' }
  tags: [react, css, theme]
  steps:
    - do: Move every color into CSS custom properties on `:root`.
      why: A theme is then one block of values.
      files: [src/theme.css]
      check: { css: '^[[:blank:]]*--[a-z-]+: *(#|rgb|hsl|oklch|light-dark|[a-z]+;|[0-9.]+ [0-9.]+%)' }
    - do: 'Set `color-scheme: light dark`, and the dark values for `[data-theme=dark]` and, where no theme is chosen, in `@media (prefers-color-scheme: dark)`.'
      files: [src/theme.css]
      check: { css: 'prefers-color-scheme|light-dark\(|data-theme=.?dark|^[[:blank:]]*\.dark \{' }
    - do: Read the stored choice in a small script in the head of index.html and set `data-theme` there.
      files: [index.html]
      check: { in: index.html, text: 'localStorage|data-theme|dataset' }
      beware: ['If you do this in a React effect, the page flashes white first.']
    - do: Add a switch with the choices system, light and dark, which writes to localStorage.
      files: [src/ThemeSwitch.tsx]
      check: { js: 'localStorage\.setItem\(.*([Tt]heme|THEME|[Ss]cheme|[Mm]ode)' }
    - do: Test that the choice is applied and persisted. Check every page in both themes, including images and shadows, and measure the contrast.
      files: [src]
      check: { js: 'expect\(.*([Tt]heme|dark)', run: npm test }
  done: [The choice survives a reload without a flash, Text has a contrast of 4.5 to 1 in both themes]

- id: react-i18n
  title: Translate a React app into several languages
  goal: All texts come from one file per language, with correct plurals, dates and numbers.
  also: [internationalization, multilingual interface, localization with i18next]
  for: { react: '>=18' }
  tags: [react, i18n]
  steps:
    - do: Install `i18next` and `react-i18next`, and call `i18next.use(initReactI18next).init({ lng, resources })` at startup.
      files: [package.json]
      check: { dep: react-i18next }
    - do: Move the strings into one file per language, as whole sentences with named placeholders.
      why: Sentences concatenated from fragments cannot be translated.
      files: [src/locales/en.json]
      check: { file: '*locales/*.json' }
    - do: Read them with `t("key", { count })`, and let i18next choose the plural (`key_one`, `key_other`).
      files: [src]
      check: { js: 'useTranslation\(' }
      beware: [Polish has four plural forms and Arabic six; never write `count === 1` yourself.]
    - do: Format dates, numbers and money with `Intl`, and set `lang` and `dir` on the html element.
      files: [src/i18n.ts]
      check: { js: 'Intl\.|documentElement\.lang' }
    - do: Add a test that all languages have the same keys.
      files: [src/locales]
      check: { js: 'locales', run: npm test }
  done: [No UI text is hard-coded in a component, A missing translation fails a test]

- id: react-form
  title: Build a validated form in React
  goal: The form shows errors next to each field, works with the keyboard, and submits once.
  also: [form validation, input errors, React Hook Form with zod]
  for: { react: '>=18' }
  tags: [react, form, validation]
  steps:
    - do: Install `react-hook-form`, `zod` and `@hookform/resolvers`.
      files: [package.json]
      check: { dep: react-hook-form }
    - do: Write the schema once and use it in the form and on the server.
      why: Client-side validation is a convenience; only the server's can be trusted.
      files: [src/schema.ts]
      check: { js: 'zodResolver\(' }
    - do: Give each input a label, link its error message with `aria-describedby`, and set `aria-invalid`.
      files: [src/SignUp.tsx]
      check: { js: 'aria-describedby' }
    - do: Disable the button while submitting, keep the input if it fails, and show server errors on their fields with `setError`.
      files: [src/SignUp.tsx]
      check: { js: 'isSubmitting|setError\(|isPending', with: 'useForm' }
    - do: Test an invalid and a valid submission with `user-event`.
      files: [src/SignUp.test.tsx]
      check: { js: 'userEvent', with: '[Ss]ubmit', run: npm test }
  done: [An invalid field shows its error and gets focus, A double click submits once]

- id: react-query
  title: Load and refresh server data in React with TanStack Query
  goal: Components show data, loading and errors with one hook, and data is fetched once for all of them.
  also:
    [
      fetch data from an API in React,
      client-side caching of requests,
      replace useEffect fetching,
      show a spinner and errors while data loads,
      keep data fresh after a change,
    ]
  for: { react: '>=18', '@tanstack/react-query': '>=5' }
  tags: [react, data, fetch]
  steps:
    - do: Install `@tanstack/react-query` and wrap the app in a `QueryClientProvider`.
      files: [package.json, src/main.tsx]
      check: { js: 'QueryClientProvider' }
    - do: Write one function per request that throws if the response is not ok.
      files: [src/api.ts]
      check: { js: '\.ok[^a-zA-Z]' }
      beware: ['`fetch` resolves for 404 and 500, so errors would look like data.']
    - do: Read with `useQuery`, with everything the result depends on in `queryKey`, and show pending and error states.
      files: [src]
      check: { js: 'use(Suspense)?(Infinite)?Query[(<]' }
    - do: Write with `useMutation` and call `invalidateQueries` afterwards.
      files: [src]
      check: { js: 'invalidateQueries\(|\.invalidate\(' }
    - do: 'Test with a new client per test and `retry: false`.'
      files: [src]
      check: { js: 'retry: false', run: npm test }
  done: [Two components with the same data make one request, A failed request shows an error and a way to retry]

- id: react-accessibility
  title: Make a React app accessible
  goal: Everything works with the keyboard and screen readers (WCAG 2.2 AA).
  also: [accessibility audit, a11y improvements, ARIA and focus management]
  for: { react: '>=18' }
  tags: [react, accessibility, a11y, wcag]
  steps:
    - do: Enable `jsx-a11y` in oxlint, or install `eslint-plugin-jsx-a11y`, and fix its findings.
      files: [package.json, .oxlintrc.json]
      check: { any: 'jsx-a11y([^/]|$)' }
      beware: [Its version 6.10 rejects ESLint 10.]
    - do: Use `button`, `a`, `label` and headings in order, instead of `div` with a click handler.
      why: The browser gives them focus, keyboard handling and a role.
      files: [src]
      check:
        {
          run: "git grep --untracked -qE '<[Bb]utton' -- '*.[jt]sx' && ! git grep --untracked -nE '<(div|span)[^>]* onClick' -- '*.[jt]sx'",
        }
    - do: Show a visible focus indicator. Move focus into dialogs and back, and to the new page's heading after navigation.
      files: [src]
      check: { any: 'focus-visible' }
    - do: Run `axe-core` over each page in the tests.
      files: [test]
      check: { js: '(^|[^a-zA-Z])[Aa]xe([^a-z]|$)', run: npm test }
      beware: [Tools miss most problems; also try the keyboard and a screen reader.]
  done: [The main tasks work without a mouse, axe reports nothing]

- id: react-code-splitting
  title: Load parts of a React app on demand
  goal: The first page loads only what it shows; the rest loads on demand.
  also: [lazy loading, lazy routes and components, reduce bundle size, faster first load]
  for: { react: '>=18' }
  tags: [react, performance, vite, bundle]
  steps:
    - do: See what is large with a script that runs `npx vite-bundle-visualizer`, and replace or drop the largest dependencies first.
      files: [package.json]
      check: { notes: 'visualizer|bundle-?analyzer' }
    - do: Import pages with `lazy(() => import("./Page"))` (or the router's `lazy`), with a `<Suspense>` around them.
      files: [src/routes.tsx]
      check: { js: 'lazy[:(]' }
      beware: ['Call `lazy` outside components, or the page loses its state on each render.']
    - do: Prefetch a page's code when the user hovers over its link.
      files: [src]
      check: { js: 'on(Mouse|Pointer)Enter.*(import|[Ll]oad|fetch)|(prefetch|preload)="intent"' }
    - do: After a deployment old files are gone; catch `vite:preloadError` and reload the page once.
      files: [src/main.tsx]
      check: { js: 'preloadError' }
    - do: Set a size limit for the initial bundle in CI, for example with `size-limit` and `@size-limit/file`.
      files: [package.json]
      check: { npm: 'size-limit' }
  done: [The first page loads no code for other pages, CI fails when the bundle grows past its limit]

- id: react-error-boundary
  title: Show a helpful page when a React component fails
  goal: An error in one part leaves the rest usable, and is reported with its stack.
  also:
    [
      error boundary,
      white screen after an exception,
      report frontend errors,
      one broken component takes down the whole page,
      see errors of users in the browser,
      a friendly message when a component throws an exception,
    ]
  for: { react: '>=18' }
  tags: [react, errors, monitoring]
  steps:
    - do: Install `react-error-boundary`.
      files: [package.json]
      check: { dep: react-error-boundary }
    - do: Put a boundary around the whole app and one around each independent part, with a message that says what to do and a retry button.
      files: [src/App.tsx]
      check: { js: '<ErrorBoundary' }
      beware: [Errors in event handlers and promises do not reach a boundary; show them where they happen.]
    - do: Send errors from `onError`, `window.onerror` and `unhandledrejection` to your server, with the app version.
      files: [src/report.ts]
      check: { js: 'unhandledrejection' }
    - do: Build with source maps and keep them private.
      files: [vite.config.ts]
      check: { js: 'sourcemap' }
  done: [A failing part leaves the navigation usable, A reported stack trace shows source file names]

- id: playwright-tests
  title: Test a web app end to end with Playwright
  goal: The main user flows are tested in a real browser, the same way in CI and on every machine.
  also: [browser automation tests, UI tests, e2e testing]
  for: { '@playwright/test': '>=1.40' }
  tags: [test, browser, e2e, playwright]
  steps:
    - do: 'Run `npm init playwright@latest`, or install `@playwright/test` and then `npx playwright install`.'
      files: [package.json]
      check: { dep: '@playwright/test' }
    - do: Let `webServer` in playwright.config.ts start the app, and set `baseURL`.
      files: [playwright.config.ts]
      check: { any: 'webServer *:', with: 'playwright' }
      beware: [Vitest also picks up these tests and fails; exclude their folder there.]
    - do: Write a test per task, and find elements by role and name with `getByRole`.
      why: The test then breaks when users would be affected, not when a CSS class changes.
      files: [e2e]
      check: { any: 'page\.getByRole\(' }
      beware: ['Wait with `await expect(…).toBeVisible()`, never for a fixed time.']
    - do: Log in once in a setup project, and reuse the stored state in the other tests.
      files: [e2e/auth.setup.ts]
      check: { any: 'storageState' }
    - do: Run them in CI with a trace on the first retry, and keep the report.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'playwright' }
  done: [npx playwright test passes, A failed run leaves a trace to look at]

- id: vite-pwa
  title: Make a web app installable and usable offline
  goal: The app can be installed, opens without a connection, and updates safely.
  also: [progressive web app, service worker, offline support]
  for: { vite: '>=5' }
  tags: [pwa, offline, vite, service worker]
  steps:
    - do: Install `vite-plugin-pwa` and add it to vite.config.ts.
      files: [package.json, vite.config.ts]
      check: { js: 'VitePWA\(' }
    - do: Fill in the manifest with name, colors, and icons of 192 and 512 pixels, one of them maskable.
      files: [vite.config.ts]
      check: { any: 'maskable' }
    - do: Precache the app's own files. Cache API responses only where stale data is harmless.
      files: [vite.config.ts]
      check: { js: 'runtimeCaching|globPatterns' }
    - do: Ask users to reload when a new version is ready, with `registerSW({ onNeedRefresh })` from `virtual:pwa-register` (types in `vite-plugin-pwa/client`).
      files: [src/main.tsx]
      check: { js: 'registerSW\(|useRegisterSW\(' }
      beware:
        [Serve the service worker itself without caching; an old one can keep users on an old version indefinitely.]
  done: [The app opens offline, A new version arrives with one reload]

- id: react-table
  title: Show thousands of rows smoothly in React
  goal: A long list scrolls without delay, because only the visible rows are in the DOM.
  also:
    [
      virtualized list,
      windowing for large tables,
      slow rendering of many items,
      a table with thousands of rows is slow,
      scrolling stutters,
    ]
  for: { react: '>=18' }
  tags: [react, performance, virtualization]
  steps:
    - do: Install `@tanstack/react-virtual`.
      files: [package.json]
      check: { dep: '@tanstack/react-virtual' }
    - do: Put the list in a fixed-height scroll container, and render only the rows from `getVirtualItems()`.
      files: [src/LongList.tsx]
      check: { js: 'useVirtualizer\(' }
    - do: Use ids as keys, and set `aria-rowcount` and `aria-rowindex`.
      why: Otherwise screen readers count only the rendered rows.
      files: [src/LongList.tsx]
      check: { js: 'aria-row' }
      beware: [The browser's find-in-page only sees rendered rows; provide your own search.]
  done: [Ten thousand rows scroll without jumps]
  instead: { pagination: users only look at the first rows }

- id: storybook
  title: Document UI components with Storybook
  goal: Every component can be viewed and tried in isolation, in all its states.
  also: [component library, design system, catalogue of components, show all our buttons and inputs in one place]
  for: { react: '>=18' }
  tags: [react, storybook, components, design system]
  steps:
    - do: Run `npm create storybook@latest`.
      files: [.storybook/main.ts]
      check: { file: '*.storybook/main.*' }
    - do: Write a stories file next to each component, with one story per state, including loading, empty and error.
      files: [src]
      check: { run: "git ls-files -co --exclude-standard '*.stories.*' | grep -vE 'stories/(Button|Header|Page)[.]'" }
    - do: Pass data in as props instead of fetching inside the component.
      why: A component that fetches cannot be shown in every state.
      files: [src]
      check: { run: "git grep --untracked -n 'args:' -- '*.stories.*' | grep -vE 'stories/(Button|Header)[.]'" }
    - do: Build it in CI with `storybook build`, and publish the output directory for review.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'storybook|chromatic' }
  done: [Each component has a page with all its states]

- id: next-seo
  title: Make pages of a Next.js site findable and shareable
  goal: Each page has its own title, description and preview picture, and search engines get a sitemap.
  also:
    [
      SEO metadata,
      Open Graph tags,
      sitemap and robots.txt,
      appear in search engines,
      preview picture when a link is shared,
    ]
  for: { next: '>=14' }
  tags: [next, seo, metadata]
  steps:
    - do: Set `metadataBase` and a title template in the root layout.
      files: [app/layout.tsx]
      check: { js: 'metadataBase' }
    - do: Export `generateMetadata` from pages whose content comes from data, with a canonical URL.
      files: [app]
      check: { js: 'generateMetadata' }
      beware: ['Since Next.js 15, `params` is a promise; await it.']
    - do: Add app/sitemap.ts with the absolute URLs of the public pages, and app/robots.ts.
      files: [app/sitemap.ts, app/robots.ts]
      check: { file: '*app/sitemap.*' }
    - do: Add an `opengraph-image` of 1200 by 630 pixels.
      files: [app/opengraph-image.png]
      check: { run: "git ls-files -co --exclude-standard '*opengraph-image*' | grep ." }
      beware: [Previews are cached for days; test them before you publish the link.]
  done: [A shared link shows title and image, The sitemap lists every public page]

- id: vue-state
  title: Share state between components in Vue with Pinia
  goal: State that several components use lives in typed stores, and changes in one place.
  also: [Vue store, global state management, replace Vuex, two components need the same data]
  for: { vue: '>=3' }
  tags: [vue, state, pinia]
  steps:
    - do: Install `pinia` and add it with `app.use(createPinia())`.
      files: [package.json, src/main.ts]
      check: { js: 'createPinia\(' }
    - do: Write one store per domain with `defineStore` and a setup function.
      files: [src/stores]
      check: { js: 'defineStore\(' }
    - do: Read state in components with `storeToRefs`, and change it through the store's actions.
      files: [src]
      check: { run: "git grep --untracked -n 'storeToRefs' -- '*.vue' '*.ts' '*.js'" }
      beware: [Destructuring the store without `storeToRefs` loses reactivity.]
    - do: Test stores without components, with a new Pinia per test.
      files: [src/stores]
      check: { js: 'setActivePinia\(', run: npm test }
  done: [Two components show the same change]
  instead: { props and events: only a parent and its child need it }

- id: react-search
  title: Search while the user types in React
  goal: Results follow the input with few requests, and a late response never replaces a newer one.
  also: [debounce a search input, autocomplete, typeahead, live search box]
  for: { react: '>=18' }
  tags: [react, search, debounce]
  steps:
    - do: Keep the text in state. In an effect, start the request with `setTimeout` after 300 ms, and clear the timer in the cleanup.
      files: [src/Search.tsx]
      check: { js: 'clearTimeout\(', named: [search, debounce] }
      beware: ['Delay the request, not the value of the input, or typing lags.']
    - do: Pass the signal of an `AbortController` to `fetch`, abort it in the same cleanup, and ignore that error.
      why: Responses can arrive in another order than their requests.
      files: [src/Search.tsx]
      check: { js: 'new AbortController\(', named: [search] }
    - do: Show the number of results, or the failure, in an element with `role="status"`, which screen readers announce.
      files: [src/Search.tsx]
      check: { js: 'role=.status', named: [search] }
    - do: Test with fake timers that three quick keystrokes cause one request.
      files: [src/Search.test.tsx]
      check: { js: 'advanceTimersByTime', with: '[Ss]earch', run: npm test }
  done: [Typing a word causes one request, The results belong to the text in the input]

- id: vue-i18n
  title: Translate a Vue app into several languages
  goal: All texts of a Vue app come from one file per language, with plurals, dates and numbers.
  also: [internationalization in Vue, vue-i18n setup]
  for: { vue: '>=3', vue-i18n: '>=9' }
  tags: [vue, i18n]
  steps:
    - do: 'Install `vue-i18n`, and register `createI18n({ legacy: false, locale, fallbackLocale, messages })` with `app.use`.'
      files: [package.json, src/i18n.ts]
      check: { js: 'createI18n\(' }
    - do: Move the strings into one file per language, as whole sentences with placeholders such as `{name}`. Separate plural forms with `|`.
      files: [src/locales/en.json]
      check: { file: '*locales/*.[jy]*' }
      beware: ["An `@` starts a link to another message; write `{'@'}` in a mail address."]
    - do: Read them with `t` from `useI18n()`, and format dates and numbers with `d` and `n`. Set `lang` on the html element when the locale changes.
      files: [src]
      check: { any: 'useI18n\(|\$t\(' }
      beware: ['Languages such as Polish and Russian need their own `pluralRules`.']
    - do: Add a test that all languages have the same keys.
      files: [src/locales.test.ts]
      check: { js: 'locales', run: npm test }
  done: [No UI text is hard-coded in a component, A missing translation fails a test]

- id: tailwind-start
  title: Set up Tailwind CSS 4
  goal: Pages are styled with utility classes, and only the used ones are shipped.
  also: [install tailwindcss, Tailwind with Vite, Tailwind classes in a React or Vue app, add Tailwind to a project]
  for: { tailwindcss: '>=4' }
  tags: [tailwind, css]
  steps:
    - do: Install `tailwindcss` and `@tailwindcss/vite`. Without Vite, as in Next.js, use `@tailwindcss/postcss` and `postcss`.
      files: [package.json]
      check: { npm: '"@tailwindcss/(vite|postcss)":' }
    - do: 'Add `tailwindcss()` to the `plugins` of Vite, or `"@tailwindcss/postcss": {}` to those of postcss.config.mjs.'
      files: [vite.config.js]
      check: { js: '@tailwindcss/(vite|postcss)' }
    - do: Begin the stylesheet with `@import "tailwindcss";`, and import it in the entry file.
      files: [src/index.css]
      check: { css: '@import .tailwindcss[^/]' }
      beware: ['Version 4 has no `init` command, and ignores tailwind.config.js unless `@config` names it.']
    - do: 'Define your own values there, such as `@theme { --color-brand: teal; }`, and use them as classes: `bg-brand`.'
      files: [src/index.css]
      check: { css: '@theme', run: npm run build }
      beware:
        [
          'Write class names in full; `bg-${color}` generates no CSS.',
          'Your own rules override the classes unless they are in `@layer base`.',
        ]
  done: [An element with bg-brand has that color in the built app]
