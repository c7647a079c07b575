- id: compose-dev
  title: Run the services of a project locally with Docker Compose
  goal: One command starts database, cache and mail catcher for development, and another removes them.
  also:
    [
      local development environment,
      docker-compose for developers,
      start dependencies of an app,
      start PostgreSQL and Redis on my machine,
      run all backing services with one command,
    ]
  for: { docker: '>=24' }
  tags: [docker, compose, development]
  steps:
    - do: Write compose.yaml with one service per dependency, and pin the image versions.
      files: [compose.yaml]
      check: { compose: '^services:' }
    - do: 'Publish ports on 127.0.0.1 only, for example `"127.0.0.1:5432:5432"`, and keep data in named volumes.'
      why: Otherwise anyone on the same network can reach the database.
      files: [compose.yaml]
      check: { compose: '127[.]0[.]0[.]1:[^/ ]*:' }
      beware: ['From PostgreSQL 18, mount /var/lib/postgresql, not its `data` folder.']
    - do: 'Give each a `healthcheck`, and start with `docker compose up --wait`.'
      files: [compose.yaml]
      check: { compose: 'healthcheck:' }
      beware: ['`depends_on` alone waits for a container to start, not for it to be ready.']
    - do: Document both commands in the README, and the connection URLs in .env.example.
      files: [README.md, .env.example]
      check: { in: README.md, text: 'docker[ -]compose .*up' }
  done: [A new colleague starts everything with one command]

- id: kubernetes-deploy
  title: Deploy a service to Kubernetes
  goal: The service runs as several replicas, is updated without downtime, and restarts when it hangs.
  also: [Kubernetes manifests, deployment and service YAML, rolling update]
  for: { kubernetes: '>=1.25' }
  tags: [kubernetes, deploy, container]
  steps:
    - do: Write a Deployment with at least two replicas and an image pinned by version or digest, and a Service.
      files: [k8s/deployment.yaml]
      check: { any: 'kind: Deployment' }
      beware: ['With the `latest` tag, replicas can run different versions and you cannot roll back.']
    - do: Add a `readinessProbe` that fails when the service cannot work, and a `livenessProbe` that fails only when a restart helps.
      files: [k8s/deployment.yaml]
      check: { any: 'readinessProbe' }
      beware: [A liveness probe that queries the database restarts all replicas when the database is slow.]
    - do: 'Set CPU and memory requests, and a memory limit.'
      files: [k8s/deployment.yaml]
      check: { any: '^ +requests:' }
    - do: 'Set `maxUnavailable: 0`, and a `preStop` sleep of a few seconds.'
      why: Load balancers keep sending traffic for a moment after a pod starts to terminate.
      files: [k8s/deployment.yaml]
      check: { any: 'maxUnavailable: *0' }
    - do: Add a PodDisruptionBudget, review changes with `kubectl diff -f k8s`, apply them, and wait with `kubectl rollout status deployment/NAME`.
      files: [k8s/budget.yaml]
      check: { any: 'PodDisruptionBudget' }
  done: [A load test during an update sees no error, A pod that hangs is replaced]
  instead: { one machine with Docker Compose or systemd: there is no cluster yet }

- id: kubernetes-secrets
  title: Manage secrets outside the code
  goal: No secret is in the repository or in an image; each can be rotated without a release.
  also:
    [
      secret management,
      store API keys and credentials safely,
      rotate credentials,
      where to keep passwords of the production system,
    ]
  for: { git: '>=2' }
  tags: [secrets, security, config]
  steps:
    - do: Choose one place to store them, such as your cloud's secret manager, Vault, or files encrypted with sops and age.
      files: [.sops.yaml]
      check:
        { notes: '^(sops|creation_rules):|VAULT_ADDR|[Ss]ecrets?[-_ ]?[Mm]anager|[Kk]ey ?[Vv]ault|ExternalSecret' }
    - do: Have the platform inject them as files or environment variables at startup, and list their names in .env.example.
      files: [.env.example]
      check: { run: 'ls .env.example .env.sample .env.template .example.env 2>/dev/null | grep .' }
    - do: Ignore `.env` and keys in git, and scan the history with gitleaks.
      files: [.gitignore]
      check: { in: .gitignore, text: '^[*/]*[.]env' }
      beware: ['A committed secret is compromised: rotate it, because deleting the commit is not enough.']
    - do: Give each service its own credentials, and document how to rotate each while old and new are both valid.
      why: You can then contain a leak without downtime, and see which service leaked.
      files: [docs/secrets.md]
      check:
        {
          notes: '([Ss]ecret|[Kk]ey|[Cc]redential)s? rotation|[Rr]otat[a-z]+ [a-zA-Z ]{0,20}(secret|key|credential|password)',
        }
  done: [gitleaks finds nothing, Rotating a password needs no release]

- id: secret-scan
  title: Keep secrets out of a git repository
  goal: A password or key is blocked before it is pushed, and old ones in the history are found.
  also:
    [
      secret scanning,
      detect leaked credentials,
      gitleaks in CI,
      prevent commits with API keys or passwords,
      a token was pushed by accident,
    ]
  for: { git: '>=2' }
  tags: [git, security, secrets, ci]
  steps:
    - do: Run `gitleaks git -v --redact` (before 8.19, `detect` in place of `git`), rotate every real secret it finds, and note the command in the README.
      files: [README.md]
      check: { notes: 'gitleaks' }
      beware: [Removing it from the history does not make it secret again.]
    - do: List the fingerprints of harmless findings in .gitleaksignore, each below a comment with the reason.
      files: [.gitleaksignore]
      check: { run: ls .gitleaksignore .gitleaks.toml 2>/dev/null | grep . }
    - do: "Run it in CI for each pull request, after a checkout with `fetch-depth: 0`. Run `gitleaks git --pre-commit --staged` (before 8.19, `protect --staged`) in a pre-commit hook, and enable your Git host's push protection."
      why: The hook stops a secret before it is pushed; CI catches commits made without the hook.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'gitleaks|trufflehog' }
  done: [A commit with a test key is rejected]

- id: nginx-https
  title: Serve a site over HTTPS with nginx and Let's Encrypt
  goal: The site is served over HTTPS with a certificate that renews automatically; plain HTTP redirects to it.
  also: [TLS certificate with certbot, reverse proxy in front of an app, enable SSL]
  for: { nginx: '>=1.18' }
  tags: [nginx, https, tls, proxy]
  steps:
    - do: Point the domain's A and AAAA records at the server, and open ports 80 and 443.
      files: [docs/server.md]
      check: { notes: '^[[:blank:]]*server_name |AAAA record' }
    - do: 'Write a server block that forwards requests with `proxy_pass`, and sets `Host`, `X-Forwarded-For` and `X-Forwarded-Proto`.'
      files: [nginx/site.conf]
      check: { any: 'proxy_pass' }
    - do: Run `certbot --nginx -d example.com`, which gets the certificate, changes the block and redirects HTTP.
      files: [nginx/site.conf]
      check: { any: 'ssl_certificate' }
      beware:
        [
          Try `certbot certonly --nginx --dry-run` first; five failed validations block you for up to an hour. `--staging` installs an untrusted certificate.,
        ]
    - do: Check the renewal with `certbot renew --dry-run`, and watch the expiry date from outside.
      files: [docs/server.md]
      check: { notes: 'certbot renew' }
    - do: Add `Strict-Transport-Security` once everything works.
      why: Browsers then refuse plain HTTP for the site until the header expires, even if you want to go back.
      files: [nginx/site.conf]
      check: { any: 'Strict-Transport-Security' }
  done: [HTTP redirects to HTTPS, The renewal dry run succeeds]
  instead: { Caddy: you want certificates without any configuration }

- id: dependency-updates
  title: Update dependencies automatically
  goal: New versions come as small pull requests that are tested, and security fixes come first.
  also: [Dependabot or Renovate, outdated packages, keep libraries current]
  for: { git: '>=2' }
  tags: [dependencies, security, ci, github]
  steps:
    - do: 'Write .github/dependabot.yml (or renovate.json) with each package manager and `github-actions`, weekly. Enable Dependabot security updates in the repository settings.'
      files: [.github/dependabot.yml]
      check: { run: ls .github/dependabot.yml renovate.json .github/renovate.json 2>/dev/null | grep . }
    - do: Group minor and patch updates into one pull request, and keep major ones separate.
      files: [.github/dependabot.yml]
      check:
        {
          run: "grep -snE 'groups:|groupName|group:' .github/dependabot.yml renovate.json .github/renovate.json | grep .",
        }
    - do: Wait a few days before adopting a new version (`cooldown`, `minimumReleaseAge`).
      why: Compromised packages are usually detected within days.
      files: [.github/dependabot.yml]
      check:
        {
          run: "grep -snE 'cooldown|minimumReleaseAge' .github/dependabot.yml renovate.json .github/renovate.json | grep .",
        }
    - do: Merge patches automatically (`gh pr merge --auto`, or `automerge` in Renovate) only when the tests would catch a regression.
      files: [.github/workflows]
      check: { run: "grep -rsnE 'auto-?merge|merge .*--auto' .github renovate.json | grep ." }
      beware: ['`--auto` waits only for required checks; without any, it merges at once.']
  done: [An outdated package leads to a tested pull request]

- id: github-deploy
  title: Deploy automatically from GitHub Actions
  goal: Each merge deploys to staging automatically, and to production after approval, with the same artifact for both.
  also:
    [continuous delivery, deployment pipeline, release to staging and production, ship to the server after each merge]
  for: { github: '*' }
  tags: [github, deploy, ci, release]
  steps:
    - do: Build once per commit on the main branch, and tag the image or archive with the commit SHA.
      why: You then deploy exactly what was tested.
      files: [.github/workflows/deploy.yml]
      check: { in: .github/workflows, text: '(:|tags?[ =:].*|name: .*-)\$\{\{ *github.sha|type=sha|:\$\{?GITHUB_SHA' }
    - do: Create the `staging` and `production` environments in the repository settings, with required reviewers for production, and reference them in the jobs.
      files: [.github/workflows/deploy.yml]
      check: { in: .github/workflows, text: 'environment:' }
    - do: 'Log in to the cloud with OpenID Connect (`permissions: { contents: read, id-token: write }`), without stored keys.'
      files: [.github/workflows/deploy.yml]
      check: { in: .github/workflows, text: 'role-to-assume|workload_identity_provider|azure/login' }
      beware: ["Limit the cloud's trust policy to your repository and environment, or other workflows can log in."]
    - do: Check the service's health and version after each deployment, and roll back if the check fails.
      files: [.github/workflows/deploy.yml]
      check:
        {
          run: "git grep --untracked -nE --all-match -e 'curl |rollout status' -e 'environment:' -- .github/workflows | grep -E 'curl |rollout status'",
        }
      beware: ['Never run two deployments at once; use `concurrency` without cancelling.']
  done: [A merge reaches staging with no manual step, The previous version can be deployed with one click]

- id: release-notes
  title: Automate versions and release notes
  goal: A release is one click; its number and notes come from the commits.
  also: [changelog generation, semantic versioning, conventional commits, tell users what changed in a version]
  for: { git: '>=2' }
  tags: [git, release, changelog, version]
  steps:
    - do: 'Write commit subjects as `feat:`, `fix:` and `feat!:`, check pull request titles in CI, and merge by squashing.'
      files: [CONTRIBUTING.md]
      check: { notes: 'commitlint|semantic-pull-request|feat:' }
    - do: Add a workflow with release-please, which maintains a pull request with the next version and its notes. Give it write permission for `contents`, `issues` and `pull-requests`, and let Actions create pull requests in the repository settings.
      files: [.github/workflows/release.yml]
      check: { in: .github/workflows, text: 'release-please|semantic-release|changesets' }
      beware: [Tags created with the workflow's own GITHUB_TOKEN do not trigger other workflows.]
    - do: Read the notes, add what users must change, and merge that pull request. Publish in the same workflow when the output `release_created` is set.
      why: Commits say what was done; users need to know how it affects them.
      files: [CHANGELOG.md]
      check: { in: CHANGELOG.md, text: '[0-9]+[.][0-9]+[.][0-9]+' }
  done: ['Tag, notes and package have the same version']

- id: terraform-start
  title: Manage cloud infrastructure with Terraform
  goal: Servers, networks and databases are described in the repository; changes are reviewed as plans.
  also:
    [
      infrastructure as code,
      OpenTofu setup,
      remote state,
      create servers from code instead of clicking,
      describe AWS or Azure resources as code,
    ]
  for: { terraform: '>=1.5' }
  tags: [terraform, cloud, infrastructure]
  steps:
    - do: Keep the state in a bucket with versioning and locking, not in git.
      why: The state contains passwords in plain text, and concurrent runs would corrupt it.
      files: [infra/backend.tf]
      check: { any: 'backend "' }
    - do: Pin providers in `required_providers`, and commit .terraform.lock.hcl.
      files: [infra/versions.tf]
      check: { any: 'required_providers' }
    - do: Use one directory or variable file per environment, with the shared parts as modules.
      files: [infra]
      check: { any: '^module "' }
    - do: For each pull request, run `terraform init`, `fmt -check -recursive`, `validate` and `plan -out=tfplan`. Apply that file after the merge.
      files: [.github/workflows]
      check: { in: .github/workflows, text: 'terraform|tofu' }
      beware:
        [
          'Read the plan for "must be replaced"; for a database that means its data is gone.',
          A saved plan contains secrets; keep it private.,
        ]
    - do: Set `lifecycle { prevent_destroy = true }` on databases and buckets.
      files: [infra]
      check: { any: 'prevent_destroy' }
      beware: [Removing the resource's block still destroys it; also enable the provider's deletion protection.]
  done: [A plan on the main branch shows no changes]

- id: load-test
  title: Load-test a web service with k6
  goal: You know how many requests the service can handle, what breaks first, and whether a change made it slower.
  also:
    [
      performance test,
      stress test an API,
      benchmark throughput and latency,
      how many users can our server take,
      find out what breaks under load,
      how many requests per second can we handle,
    ]
  for: { k6: '*' }
  tags: [performance, test, load]
  steps:
    - do: Write a script that simulates real users, with pauses and with different users and data each time.
      why: Repeating the same request only measures the cache.
      files: [load/test.js]
      check: { any: 'k6/http' }
    - do: 'Set `thresholds`, such as `http_req_duration: ["p(95)<300"]` and a maximum failure rate.'
      files: [load/test.js]
      check: { any: 'http_req_(duration|failed)' }
    - do: Ramp up the load in stages, from another machine, against a dedicated production-like environment.
      files: [load/test.js]
      check: { any: 'stages: *\[|scenarios: *\{', with: 'k6' }
      beware: ['Never load-test third-party services, including payment and email; stub them.']
    - do: Meanwhile, watch CPU, memory, database connections and queues. Write down what saturates first, and the p95 at that load.
      files: [docs/performance.md]
      check: { run: "git grep --untracked -niE 'p[(]?95' -- '*.md' ':!*node_modules/*'" }
  done: [The limit and its cause are written down]

- id: uptime-alerts
  title: Get alerted when a service is down or slow
  goal: The right person is alerted within minutes when users are affected, and not otherwise.
  also:
    [
      uptime monitoring,
      on-call alerts,
      service level objectives,
      know when the site is down,
      get an alert when errors rise,
    ]
  for: { prometheus: '*' }
  tags: [monitoring, alert, observability]
  steps:
    - do: Probe the service every minute with the blackbox exporter, from outside its network, over the same path that users take.
      files: [monitoring/blackbox.yml]
      check: { any: 'blackbox[-_]exporter|probe_success|prober: ' }
    - do: Choose an SLO, such as 99.9 % of requests succeeding within 500 ms over 30 days.
      files: [docs/slo.md]
      check: { notes: '99[.]9[0-9]? ?%[^;]' }
    - do: Alert on the error budget's burn rate, over both a short and a long window.
      why: Short spikes cause no alert, and slow problems are still found.
      files: [monitoring/alerts.yml]
      check: { any: '- alert:' }
    - do: In each alert, describe the impact on users and link to a runbook.
      files: [monitoring/alerts.yml]
      check: { notes: 'runbook' }
      beware: [An alert that needs no action is noise; delete it.]
    - do: Run Alertmanager with a receiver that reaches the person on call, and list it under `alerting` in prometheus.yml.
      why: Prometheus alone notifies nobody.
      files: [monitoring/alertmanager.yml]
      check: { any: 'alertmanagers:|(pagerduty|opsgenie|slack|email|webhook)_configs' }
  done: [A stopped test service alerts within five minutes]
