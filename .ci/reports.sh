# shellcheck shell=bash disable=SC2016
# Reads the XML reports of Surefire and Failsafe.

# read_reports MARK PROGRAM: runs awk on the reports that are newer than the file MARK.
read_reports() {
  find . -type f \( -path '*/surefire-reports/TEST-*.xml' -o -path '*/failsafe-reports/TEST-*.xml' \) -newer "$1" -exec awk "$2" {} +
}

# count_tests MARK: sums up the reports. Their own totals count a parameterized class only once.
count_tests() {
  read_reports "$1" '
      /^ *<testcase / { tests++; open = 1 }
      open && /^ *<(failure|error)[ \/>]/ { failed++; open = 0 }
      open && /^ *<skipped[ \/>]/ { skipped++; open = 0 }
      END { printf "%d %d %d\n", tests - failed - skipped, failed, skipped }
    ' | awk '{ passed += $1; failed += $2; skipped += $3 }
      END { printf "%d passed, %d failed, %d skipped\n", passed, failed, skipped }'
}

# name_failed_tests MARK STAGE: prints the first ten failed tests, each with the start of its message.
name_failed_tests() {
  read_reports "$1" '
      function attribute(name) {
        return match($0, " " name "=\"[^\"]*") ? substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3) : ""
      }
      /^ *<testcase / { class = attribute("classname"); sub(/.*\./, "", class); test = class "." attribute("name") }
      /^ *<(failure|error) / { message = attribute("message"); gsub(/&#10;/, " ", message); print test ": " message }
    ' | awk -v run="$2" 'NR <= 10 { print "FAILED in " run ": " substr($0, 1, 240) }'
}
