# The settings of the site. build.py adds the folder of the pages, the hooks and the menu.
site_name: Orrery
use_directory_urls: false # so that the site can also be read from a disk, though without search
theme:
  name: material
  font: false # The theme would load its fonts from another host.
  features: [navigation.top, search.highlight]
  palette: {primary: blue grey, accent: indigo}
extra_css: [site.css]
plugins: [search]
markdown_extensions:
  - attr_list
  - pymdownx.highlight
  - pymdownx.superfences
  - tables
  - toc: {permalink: true, toc_depth: 3}
